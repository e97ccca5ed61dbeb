// Usage: client.js CSDS_ADDRESS NAME...
// Serves CSDS, subscribes to each name, and sends one call to the first.
const grpc = require('@grpc/grpc-js');
require('@grpc/grpc-js-xds').register();

const [csdsAddress, ...names] = process.argv.slice(2);
const server = new grpc.Server();
grpc.addAdminServicesToServer(server);
server.bindAsync(csdsAddress, grpc.ServerCredentials.createInsecure(), (error) => {
  if (error) throw error;
});

const clients = names.map((name) => new grpc.Client(`xds:///${name}`, grpc.credentials.createInsecure()));
for (const client of clients) {
  client.getChannel().getConnectivityState(true);
}
const raw = (/** @type {Buffer} */ bytes) => bytes;
const metadata = new grpc.Metadata({ waitForReady: true });
clients[0].makeUnaryRequest('/grpc.health.v1.Health/Check', raw, raw, Buffer.alloc(0), metadata, (error) => {
  console.log(error ?? 'call succeeded');
});
setTimeout(() => process.exit(), 600_000);
