// The name servers, the identity provider and the webhook inside the lab's network namespace.
const { createSocket } = require('node:dgram');
const { existsSync } = require('node:fs');
const { createServer } = require('node:http');

const [typeA, typeAaaa] = [1, 28];
const issuer = 'http://localhost:8080';

/** Names with `dual` also have eight IPv6 addresses that drop packets. Those with `dead-first` begin with such an IPv4 address. */
function addressesOf(name, type) {
  if (type === typeA && name.includes('dead-first')) return [4, 5].map((host) => [127, 0, 0, host]);
  if (type === typeA) return [[127, 0, 0, 1]];
  if (type !== typeAaaa || !name.includes('dual')) return [];
  return [2, 3, 4, 5, 6, 7, 8, 9].map((host) => [0x20, 0x01, 0x0d, 0xb8, ...Array(11).fill(0), host]);
}

/** RFC 1035, section 4.1. Names with `unknown` don't exist. */
function answerTo(query) {
  const end = query.indexOf(0, 12) + 5;
  const [name, type] = [query.toString('latin1', 12, end), query.readUInt16BE(end - 4)];
  const isUnknown = name.includes('unknown');
  const addresses = isUnknown ? [] : addressesOf(name, type);
  const header = [query[0], query[1], 0x81, isUnknown ? 0x83 : 0x80, 0, 1, 0, addresses.length, 0, 0, 0, 0];
  const records = addresses.flatMap((bytes) => [0xc0, 12, 0, type, 0, 1, 0, 0, 0, 0, 0, bytes.length, ...bytes]);
  return Buffer.from([...header, ...query.subarray(12, end), ...records]);
}

function serveNames(address, answers) {
  const socket = createSocket('udp4').bind(53, address);
  socket.on('message', (query, from) => answers() && socket.send(answerTo(query), from.port, from.address));
}

serveNames('127.0.0.51', () => false);
serveNames('127.0.0.52', () => true);
serveNames('127.0.0.53', () => !existsSync('stopped'));

const pages = {
  '/.well-known/openid-configuration': { issuer, device_authorization_endpoint: `${issuer}/device` },
  '/device': { device_code: 'd', user_code: 'ABCD-1234', verification_uri: `${issuer}/enter`, expires_in: 600 },
};
createServer((request, response) =>
  response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(pages[request.url] ?? {})),
).listen(8080, '0.0.0.0', () => process.stdout.write('started\n'));
