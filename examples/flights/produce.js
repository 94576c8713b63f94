// Produces a data set, one record after the other. Each waits for the acknowledgement of the previous one.
//
//     produce.js BOOTSTRAP TOPIC DATASET OUTPUT
//
// The key is the airport of departure, and the header "line" is the index in the data set. Writes one line to OUTPUT for
// each acknowledged record: index, partition, offset. The producer retries while the broker is down. It is idempotent,
// so retries create no duplicates.
import { createWriteStream, readFileSync } from 'node:fs'
import { setTimeout } from 'node:timers/promises'
import kafkajs from 'kafkajs'

const [bootstrap, topic, dataset, output] = process.argv.slice(2)
// Slows down the producer, so that it is still running when the broker is killed.
const PAUSE_MS = 3
const { Kafka, Partitioners, logLevel } = kafkajs

const kafka = new Kafka({
  clientId: 'flights',
  brokers: [bootstrap],
  logLevel: logLevel.NOTHING,
  retry: { initialRetryTime: 50, maxRetryTime: 500, retries: 200 }
})

const producer = kafka.producer({
  idempotent: true,
  maxInFlightRequests: 1,
  createPartitioner: Partitioners.DefaultPartitioner
})
await producer.connect()
const acknowledged = createWriteStream(output)
const records = JSON.parse(readFileSync(dataset, 'utf8'))
for (const [line, record] of records.entries()) {
  const message = { key: record.origin, value: JSON.stringify(record), headers: { line: String(line) } }
  const [{ partition, baseOffset }] = await producer.send({ topic, acks: -1, messages: [message] })
  acknowledged.write(`${line} ${partition} ${baseOffset}\n`)
  await setTimeout(PAUSE_MS)
}
await producer.disconnect()
await new Promise(done => acknowledged.end(done))
