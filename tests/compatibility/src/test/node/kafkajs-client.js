// kafkajs, a client in pure JavaScript. Users have to register codecs other than gzip themselves.
import { randomUUID } from 'node:crypto'
import { compress as zstdCompress, decompress as zstdDecompress, init as zstdInit } from '@bokuweb/zstd-wasm'
import { lz4Compress, lz4Decompress } from '@platformatic/wasm-utils'
import kafkajs from 'kafkajs'
import snappy from 'snappyjs'

const { CompressionTypes, CompressionCodecs, ConfigResourceTypes, Kafka, logLevel } = kafkajs

// Java clients write Snappy blocks with their own framing. Other clients write one plain block.
const FRAME = Buffer.from([0x82, 0x53, 0x4e, 0x41, 0x50, 0x50, 0x59, 0])

function unsnappy (data) {
  if (!data.subarray(0, 8).equals(FRAME)) return Buffer.from(snappy.uncompress(data))
  const blocks = []
  for (let at = 16; at < data.length;) {
    const length = data.readUInt32BE(at)
    blocks.push(Buffer.from(snappy.uncompress(data.subarray(at + 4, at + 4 + length))))
    at += 4 + length
  }
  return Buffer.concat(blocks)
}

const codec = (compress, decompress) => () => ({
  compress: async encoder => Buffer.from(compress(encoder.buffer)),
  decompress: async data => Buffer.from(decompress(data))
})

await zstdInit()
CompressionCodecs[CompressionTypes.Snappy] = codec(data => snappy.compress(data), unsnappy)
CompressionCodecs[CompressionTypes.LZ4] = codec(data => lz4Compress(data), data => lz4Decompress(data))
CompressionCodecs[CompressionTypes.ZSTD] = codec(data => zstdCompress(data, 3), data => zstdDecompress(data))

const COMPRESSION = { none: 'None', gzip: 'GZIP', snappy: 'Snappy', lz4: 'LZ4', zstd: 'ZSTD' }

export function errorCode (failure) {
  const inner = failure.errors?.[0] ?? failure
  return inner.code ?? (inner.cause && errorCode(inner.cause))
}

const text = data => (data === null || data === undefined ? null : data.toString())
const textOfEach = headers => Object.fromEntries(Object.entries(headers ?? {}).map(([k, v]) => [k, text(v)]))

export class Client {
  constructor (bootstrap, login) {
    const base = { brokers: bootstrap.split(','), logLevel: logLevel.WARN, connectionTimeout: 30000 }
    if (login) {
      const { username, password, ca } = login
      Object.assign(base, { ssl: { ca }, sasl: { mechanism: 'scram-sha-512', username, password } })
    }
    this.kafka = new Kafka({ ...base, retry: { initialRetryTime: 50, maxRetryTime: 500, retries: 60 } })
    this.failFast = new Kafka({ ...base, retry: { initialRetryTime: 50, retries: 2 } })
  }

  async admin (task) {
    const admin = this.failFast.admin()
    await admin.connect()
    try {
      return await task(admin)
    } finally {
      await admin.disconnect()
    }
  }

  // --- records

  // Returns a function that produces records, and waits for their acknowledgements.
  async sender (topic) {
    const producer = this.kafka.producer({ retry: { retries: 1000 } })
    await producer.connect()
    // When kafkajs repeats a send(), it skips the brokers that have answered, even if one of them has become the leader of a failed
    // partition, and reports success. So each send() has the records of only one partition.
    return records => Promise.all([...new Set(records.map(r => r.partition))].map(partition =>
      producer.send({ topic, compression: CompressionTypes.GZIP, messages: records.filter(r => r.partition === partition) })))
  }

  async produce ({ topic, records, partition = 0, compression = 'none', acks = -1 }) {
    const producer = this.kafka.producer()
    await producer.connect()
    const messages = records.map(r => ({ ...r, partition, timestamp: String(r.timestamp) }))
    const [sent] = await producer.send({ topic, acks, compression: CompressionTypes[COMPRESSION[compression]], messages })
    await producer.disconnect()
    return { offsets: sent ? records.map((_, i) => Number(sent.baseOffset) + i) : [] }
  }

  async consume ({ topic, start, partition = 0 }) {
    const of = offsets => Number(offsets.find(o => o.partition === partition).offset)
    const [ends, found] = await this.admin(async admin => {
      const all = await admin.fetchTopicOffsets(topic)
      const isEnd = typeof start === 'string'
      return [all, isEnd ? all : await admin.fetchTopicOffsetsByTimestamp(topic, start)]
    })
    const { low, high } = ends.find(o => o.partition === partition)
    const end = Number(high)
    const first = start === 'earliest' ? Number(low) : of(found)
    return { start: first, end, records: await this.read(topic, partition, first, end) }
  }

  async read (topic, partition, first, end) {
    if (first === end) return []
    const consumer = this.kafka.consumer({ groupId: 'read-' + randomUUID(), maxWaitTimeInMs: 100 })
    await consumer.connect()
    await consumer.subscribe({ topic })
    const records = []
    await new Promise((resolve, reject) => {
      const take = ({ message: m }) => {
        records.push({
          offset: Number(m.offset),
          key: text(m.key),
          value: text(m.value),
          headers: textOfEach(m.headers),
          timestamp: Number(m.timestamp)
        })
        if (first + records.length === end) resolve()
      }
      // kafkajs recovers from most errors that it reports as a crash, for example from a coordinator that is loading.
      consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || reject(payload.error))
      consumer.on(consumer.events.GROUP_JOIN, () => consumer.seek({ topic, partition, offset: String(first) }))
      consumer.run({ autoCommit: false, eachMessage: async message => take(message) }).catch(reject)
    })
    await consumer.disconnect()
    return records
  }

  // --- groups

  async member (stop, emit, { group, topic, session, rack }) {
    // kafkajs also rejects promises that no caller has when a connection is reset, and recovers.
    process.on('unhandledRejection', failure => {
      if (!failure.retriable) throw failure
      console.error(failure)
    })
    const consumer = this.kafka.consumer({
      groupId: group,
      rackId: rack,
      sessionTimeout: session,
      rebalanceTimeout: 2 * session,
      heartbeatInterval: 500,
      maxWaitTimeInMs: 100
    })
    consumer.on(consumer.events.GROUP_JOIN, ({ payload }) =>
      emit({ assigned: [...(payload.memberAssignment[topic] ?? [])].sort() }))
    consumer.on(consumer.events.CRASH, ({ payload }) => {
      console.error(payload.error)
      if (!payload.restart) process.exit(1)
    })
    await consumer.connect()
    await consumer.subscribe({ topic, fromBeginning: true })
    await consumer.run({
      autoCommit: false,
      eachBatch: async ({ batch: { partition, messages }, commitOffsetsIfNecessary }) => {
        const offset = String(Number(messages.at(-1).offset) + 1)
        const values = messages.map(m => text(m.value))
        emit({ received: values })
        // A failure must reach kafkajs, which then joins the group again. Only a completed join tells it where to send commits.
        // consumer.commitOffsets() would wrap the failure in one that ends the consumer.
        await commitOffsetsIfNecessary({ topics: [{ topic, partitions: [{ partition, offset }] }] })
        emit({ committed: values })
      }
    })
    await stop
    await consumer.disconnect()
  }

  async committed ({ group, topic, partitions }) {
    const [found] = await this.admin(admin => admin.fetchOffsets({ groupId: group, topics: [topic] }))
    const offsets = found.partitions.toSorted((a, b) => a.partition - b.partition).map(p => Number(p.offset))
    return { offsets: offsets.slice(0, partitions) }
  }

  async groups () {
    const { groups } = await this.admin(admin => admin.listGroups())
    return { groups: groups.map(g => g.groupId) }
  }

  // Produces the values to partition 0, and commits the offset for the group.
  async transaction ({ id, topic, values, group, offset, commit }) {
    const producer = this.kafka.producer({ transactionalId: id, idempotent: true, maxInFlightRequests: 1 })
    await producer.connect()
    const transaction = await producer.transaction()
    await transaction.send({ topic, messages: values.map(value => ({ value, partition: 0 })) })
    const topics = [{ topic, partitions: [{ partition: 0, offset: String(offset) }] }]
    await transaction.sendOffsets({ consumerGroupId: group, topics })
    await (commit ? transaction.commit() : transaction.abort())
    await producer.disconnect()
    return {}
  }

  // --- administration

  async create ({ topic, partitions: numPartitions, config }) {
    const configEntries = Object.entries(config).map(([name, value]) => ({ name, value }))
    const topics = [{ topic, numPartitions, configEntries }]
    const created = await this.admin(admin => admin.createTopics({ topics, waitForLeaders: false, timeout: 30000 }))
    // createTopics returns false instead of the error TOPIC_ALREADY_EXISTS (36).
    return created ? {} : { error: 36 }
  }

  async grow ({ topic, partitions: count }) {
    await this.admin(admin => admin.createPartitions({ topicPartitions: [{ topic, count }], timeout: 30000 }))
    return {}
  }

  async describe ({ topic }) {
    const { topics } = await this.admin(admin => admin.fetchTopicMetadata({ topics: [topic] }))
    const partitions = topics[0].partitions.toSorted((a, b) => a.partitionId - b.partitionId)
    return { leaders: partitions.map(p => p.leader) }
  }

  async configs ({ topic, names }) {
    const resource = { type: ConfigResourceTypes.TOPIC, name: topic, configNames: names }
    const { resources } = await this.admin(admin =>
      admin.describeConfigs({ includeSynonyms: false, resources: [resource] }))
    return { values: Object.fromEntries(resources[0].configEntries.map(e => [e.configName, e.configValue])) }
  }

  async alter ({ topic, config }) {
    const configEntries = Object.entries(config).map(([name, value]) => ({ name, value }))
    const resource = { type: ConfigResourceTypes.TOPIC, name: topic, configEntries }
    await this.admin(admin => admin.alterConfigs({ validateOnly: false, resources: [resource] }))
    return {}
  }

  async delete ({ topic }) {
    await this.admin(admin => admin.deleteTopics({ topics: [topic], timeout: 30000 }))
    return {}
  }

  async topics () {
    return { topics: await this.admin(admin => admin.listTopics()) }
  }
}
