// Reads a stream with npm's eventsource until it is killed, and posts each value to a second URL.
// The library stays at version 4, which keeps an id only if its event has data. Version 5 would pass without the broker's help.
import { EventSource } from 'eventsource'

const [stream, report] = process.argv.slice(2)
new EventSource(stream).onmessage = (event) => fetch(report, { method: 'POST', body: JSON.parse(event.data).value })

// The library's timer for the next connection does not keep Node running.
setTimeout(() => process.exit(1), 600_000)
