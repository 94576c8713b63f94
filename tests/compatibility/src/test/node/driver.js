// Runs the operations of a test with one of the Node clients.
//
//     driver.js CLIENT BOOTSTRAP     CLIENT: kafkajs or platformatic
//
// Reads one operation per line of standard input, as JSON with its name under "op", and prints one line of JSON for
// each. An error code from the broker is a result ({"error": CODE}). Any other error ends the program with a stack trace.
// The operations "member" and "load" print one line per event and run until SIGTERM.
// With KAFKA_USER, KAFKA_PASSWORD and KAFKA_CA_FILE in the environment, kafkajs logs in over TLS.
import { readFileSync } from 'node:fs'
import { setTimeout as pause } from 'node:timers/promises'

const [client, bootstrap] = process.argv.slice(2)
const { Client, errorCode } = await import(`./${client}-client.js`)

const emit = result => process.stdout.write(JSON.stringify(result) + '\n')
const { KAFKA_USER: username, KAFKA_PASSWORD: password, KAFKA_CA_FILE: caFile } = process.env
const broker = new Client(bootstrap, username && { username, password, ca: readFileSync(caFile) })
const sigterm = () => new Promise(stop => process.once('SIGTERM', stop))

// Produces two records to each partition, waits for their acknowledgements, and repeats that.
async function produceRounds ({ topic, partitions }) {
  const send = await broker.sender(topic)
  for (let n = 0; ; await pause(500)) {
    const records = Array.from({ length: 2 * partitions }, () => ({ partition: n % partitions, value: String(n++) }))
    await send(records)
    emit({ acknowledged: records.map(r => r.value) })
  }
}

for (const line of readFileSync(0, 'utf8').trim().split('\n')) {
  const { op, ...args } = JSON.parse(line)
  if (op === 'member') {
    await broker.member(sigterm(), emit, args)
    continue
  }
  if (op === 'load') {
    await Promise.race([produceRounds(args), broker.member(sigterm(), emit, { ...args, group: args.topic })])
    continue
  }
  try {
    emit(await broker[op](args))
  } catch (failure) {
    const code = errorCode(failure)
    if (code === undefined) throw failure
    emit({ error: code })
  }
}
process.exit(0)
