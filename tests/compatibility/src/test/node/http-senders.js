// Sends events with OpenTelemetry's exporters and the CloudEvents library until it is killed, and prints those that got a 2xx.
import { setTimeout as sleep } from 'node:timers/promises'
import { OTLPLogExporter as JsonExporter } from '@opentelemetry/exporter-logs-otlp-http'
import { OTLPLogExporter as ProtobufExporter } from '@opentelemetry/exporter-logs-otlp-proto'
import { resourceFromAttributes } from '@opentelemetry/resources'
import { LoggerProvider } from '@opentelemetry/sdk-logs'
import { CloudEvent, HTTP } from 'cloudevents'

const [url, topic, login] = process.argv.slice(2)
const headers = { authorization: `Basic ${Buffer.from(login).toString('base64')}` }

function otlp(Exporter, compression) {
  const exporter = new Exporter({ url: `${url}/v1/logs?topic=${topic}`, headers, compression })
  const entries = []
  const logger = new LoggerProvider({
    resource: resourceFromAttributes({ 'service.name': 'shop' }),
    processors: [{ onEmit: (entry) => entries.push(entry) }],
  }).getLogger('checkout')
  return async (id) => {
    logger.emit({ body: id, severityNumber: 9, eventName: 'paid', attributes: { sum: 12.5, items: [1, 2] } })
    const result = await new Promise((resolve) => exporter.export(entries.splice(0), resolve))
    if (result.code !== 0) throw result.error
  }
}

function cloudEvents(mode) {
  return async (id) => {
    const message = mode(new CloudEvent({ source: '/shop', type: 'paid', partitionkey: id, data: { id } }))
    const response = await fetch(`${url}/v1/topics/${topic}/records`, {
      method: 'POST',
      headers: { ...message.headers, ...headers },
      body: message.body,
    })
    const text = await response.text()
    if (!response.ok) throw new Error(text)
  }
}

async function run(name, send) {
  for (let n = 0; n < 10_000; n++) {
    await send(`${name}-${n}`).then(
      () => console.log(`acknowledged ${name}-${n}`),
      (error) => console.log(`${name} failed: ${error}`),
    )
    await sleep(250)
  }
}

await Promise.all([
  run('otlpjson', otlp(JsonExporter, 'none')),
  run('otlpproto', otlp(ProtobufExporter, 'gzip')),
  run('cebinary', cloudEvents(HTTP.binary)),
  run('cestructured', cloudEvents(HTTP.structured)),
])
