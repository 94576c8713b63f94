// Fills a quorum queue, lets workers empty it, and prints the seconds that they took.
import { connect } from 'amqplib';

const QUEUE = 'jobs';
// As many jobs as a share consumer gets in one poll.
const PREFETCH = 500;
const [port, jobs, bytes, workers] = process.argv.slice(2).map(Number);
const connections = await Promise.all(Array.from({ length: workers }, () => connect(`amqp://127.0.0.1:${port}`, { noDelay: true })));

const sender = await connections[0].createConfirmChannel();
await sender.assertQueue(QUEUE, { durable: true, arguments: { 'x-queue-type': 'quorum' } });
for (let sent = 1; sent <= jobs; sent++) {
  sender.sendToQueue(QUEUE, Buffer.alloc(bytes), { persistent: true });
  if (sent % 5000 === 0 || sent === jobs) await sender.waitForConfirms();
}

const channels = await Promise.all(connections.map(connection => connection.createChannel()));
await Promise.all(channels.map(channel => channel.prefetch(PREFETCH)));
const start = performance.now();
await new Promise((resolve, reject) => {
  let left = jobs;
  for (const channel of channels) {
    channel.consume(QUEUE, job => {
      if (job.fields.deliveryTag % (PREFETCH / 2) === 0) channel.ack(job, true);
      if (--left === 0) resolve();
    }).catch(reject);
  }
});
process.stdout.write(`${(performance.now() - start) / 1000}`);
await Promise.all(channels.map(channel => channel.close()));
await sender.deleteQueue(QUEUE);
await Promise.all(connections.map(connection => connection.close()));
