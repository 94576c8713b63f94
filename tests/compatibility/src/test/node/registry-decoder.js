// Decodes values with Confluent's deserializers, and prints each as JSON. A line of input has a format, a topic and a value in Base64.
import { createInterface } from 'node:readline'
import confluent from '@confluentinc/schemaregistry'

// Version 1.10.1 looks for its own file of decimals under this name, but calls it confluent/types/decimal.proto.
confluent.file_confluent_types_decimal.proto.name = 'confluent/type/decimal.proto'

const registry = new confluent.SchemaRegistryClient({ baseURLs: [process.argv[2]], createAxiosDefaults: { proxy: false } })
const { VALUE } = confluent.SerdeType
const deserializers = {
  AVRO: new confluent.AvroDeserializer(registry, VALUE, {}),
  // In its strict mode, the validator refuses annotations such as connect.type.
  JSON: new confluent.JsonDeserializer(registry, VALUE, { validate: true, strict: false }),
  PROTOBUF: new confluent.ProtobufDeserializer(registry, VALUE, {})
}

// The library leaves the unscaled value of a decimal as bytes. They are printed as their integer.
function printable (key, value) {
  const original = this[key]
  if (key === '$typeName') return undefined
  if (original instanceof Uint8Array) return Number(BigInt.asIntN(8 * original.length, BigInt(`0x${Buffer.from(original).toString('hex')}`)))
  return typeof value === 'bigint' ? Number(value) : value
}

for await (const line of createInterface({ input: process.stdin })) {
  const [format, topic, value] = line.split(' ')
  console.log(JSON.stringify(await deserializers[format].deserialize(topic, Buffer.from(value, 'base64')), printable))
}
