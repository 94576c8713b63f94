// @platformatic/kafka, a JavaScript client that uses the latest versions of the protocol.
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { setTimeout } from 'node:timers/promises'
import { Admin, Consumer, Producer, stringDeserializers, stringSerializers } from '@platformatic/kafka'

const TOPIC = 2
const SET = 0

// Returns the first error code from the broker, also from nested errors.
export function errorCode (failure) {
  if (failure?.apiCode !== undefined) return failure.apiCode
  for (const inner of [...(failure?.errors ?? []), failure?.cause]) {
    const code = inner && errorCode(inner)
    if (code !== undefined) return code
  }
}

// A stream may continue to fetch from a dead broker after its partitions have new leaders. Soon the client has no address for it.
const brokerIsGone = failure =>
  failure.findBy?.('code', 'PLT_KFK_NETWORK') || failure.message.startsWith('Cannot find broker')

// Retries the commit, because this client does not when the coordinator has stopped.
async function commit (message) {
  for (let attempt = 0; ; attempt++) {
    try {
      return await message.commit()
    } catch (failure) {
      if (attempt === 100) throw failure
      await setTimeout(100)
    }
  }
}

const optional = value => (value === null ? undefined : value)
const orNull = value => value ?? null
const sorted = numbers => numbers.toSorted((a, b) => a - b)

export class Client {
  constructor (bootstrap) {
    this.base = { clientId: 'compat', bootstrapBrokers: bootstrap.split(','), retries: 100, retryDelay: 100 }
    this.admin = new Admin({ ...this.base, retries: 0, timeout: 25000, connectTimeout: 25000 })
  }

  consumer (options) {
    return new Consumer({ ...this.base, deserializers: stringDeserializers, maxWaitTime: 100, ...options })
  }

  // --- records

  async produce ({ topic, records, partition = 0, compression = 'none', acks = -1 }) {
    const producer = new Producer({ ...this.base, serializers: stringSerializers })
    const messages = records.map(r => ({
      topic,
      partition,
      key: optional(r.key),
      value: optional(r.value),
      headers: r.headers,
      timestamp: BigInt(r.timestamp)
    }))
    const sent = await producer.send({ messages, compression, acks })
    await producer.close()
    const first = Number(sent.offsets?.[0]?.offset ?? 0)
    return { offsets: records.map((_, i) => first + i) }
  }

  async consume ({ topic, start, partition = 0 }) {
    const consumer = this.consumer({ groupId: 'read-' + randomUUID() })
    const at = async timestamp =>
      Number((await consumer.listOffsets({ topics: [topic], timestamp })).get(topic)[partition])
    const end = await at(-1n)
    const first = await at(start === 'earliest' ? -2n : start === 'latest' ? -1n : BigInt(start))
    const records = []
    if (first < end) {
      const offsets = [{ topic, partition, offset: BigInt(first) }]
      const stream = await consumer.consume({ topics: [topic], mode: 'manual', offsets, autocommit: false })
      for await (const m of stream) {
        records.push({
          offset: Number(m.offset),
          key: orNull(m.key),
          value: orNull(m.value),
          headers: Object.fromEntries(m.headers),
          timestamp: Number(m.timestamp)
        })
        if (first + records.length === end) break
      }
    }
    await consumer.close(true)
    return { start: first, end, records }
  }

  // --- groups

  async member (stop, emit, { group, topic, session }) {
    const consumer = this.consumer({
      groupId: group,
      sessionTimeout: session,
      rebalanceTimeout: 2 * session,
      heartbeatInterval: 500
    })
    consumer.on('consumer:group:join', ({ assignments }) =>
      emit({ assigned: sorted(assignments?.find(a => a.topic === topic)?.partitions ?? []) }))
    const stopped = stop.then(() => true)
    while (!await Promise.race([stopped, this.#read(consumer, topic, emit)]));
    await consumer.close(true)
  }

  // A stream may end with an error when a broker stops. The consumer still works, and the next stream starts at the committed offsets.
  async #read (consumer, topic, emit) {
    const stream = await consumer.consume({
      topics: [topic],
      mode: 'committed',
      fallbackMode: 'earliest',
      autocommit: false
    })
    stream.on('data', async message => {
      await commit(message)
      emit({ committed: [message.value] })
    })
    try {
      await once(stream, 'close')
    } catch (failure) {
      if (!brokerIsGone(failure)) throw failure
    }
  }

  async committed ({ group, topic, partitions }) {
    const topics = [{ name: topic, partitionIndexes: [...Array(partitions).keys()] }]
    const [found] = await this.admin.listConsumerGroupOffsets({ groups: [{ groupId: group, topics }] })
    const all = found.topics[0].partitions.toSorted((a, b) => a.partitionIndex - b.partitionIndex)
    return { offsets: all.map(p => Number(p.committedOffset)) }
  }

  async groups () {
    return { groups: [...(await this.admin.listGroups()).keys()] }
  }

  // --- administration

  async create ({ topic, partitions, config }) {
    const configs = Object.entries(config).map(([name, value]) => ({ name, value }))
    await this.admin.createTopics({ topics: [topic], partitions, replicas: 1, configs })
    return {}
  }

  async grow ({ topic, partitions: count }) {
    await this.admin.createPartitions({ topics: [{ name: topic, count, assignments: null }] })
    return {}
  }

  async describe ({ topic }) {
    const metadata = await this.admin.metadata({ topics: [topic], forceUpdate: true })
    return { leaders: metadata.topics.get(topic).partitions.map(p => p.leader) }
  }

  async configs ({ topic, names }) {
    const resource = { resourceType: TOPIC, resourceName: topic, configurationKeys: names }
    const [{ configs }] = await this.admin.describeConfigs({ resources: [resource] })
    return { values: Object.fromEntries(configs.map(c => [c.name, c.value])) }
  }

  async alter ({ topic, config }) {
    const configs = Object.entries(config).map(([name, value]) => ({ name, value, configOperation: SET }))
    await this.admin.incrementalAlterConfigs({ resources: [{ resourceType: TOPIC, resourceName: topic, configs }] })
    return {}
  }

  async delete ({ topic }) {
    await this.admin.deleteTopics({ topics: [topic] })
    return {}
  }

  async topics () {
    return { topics: await this.admin.listTopics() }
  }
}
