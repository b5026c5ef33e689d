// Programs for Bun and Deno. Arguments: the program's name, and then its parameters.
import { AsyncLocalStorage } from 'node:async_hooks';
import process from 'node:process';
import { createClient } from '@lic/client/node';
import { silentLogger } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { tcp } from '@lic/transport-tcp';
import { ws } from '@lic/transport-ws';

const [name, ...args] = process.argv.slice(2);
const say = (line) => process.stdout.write(`${line}\n`);
const transportFor = (address) => (address.startsWith('ws') ? ws() : tcp());

const programs = {
  async failover(vendorKey, ...servers) {
    const client = createClient({ servers, vendorKey, transports: [transportFor(servers[0])], controlWaitMs: 60_000 });
    const request = new AsyncLocalStorage();
    const grant = await request.run('first', () => client.checkout('compare'));
    const resumed = new Promise((resolve) => grant.on('resumed', () => resolve(request.getStore())));
    say('granted');
    say(`resumed in the context ${await resumed}`);
    await Promise.all(Array.from({ length: 20 }, () => client.withLicense('compare', () => {})));
    say(`holds: ${grant.holds}`);
    await client.close();
  },

  async abort(address) {
    const connection = await transportFor(address)({ runtime, logger: silentLogger }).dial(address, {
      takesAnyCertificate: true,
    });
    connection.onFrame(() => connection.abort());
    connection.send('hello');
  },
};

await programs[name](...args);
