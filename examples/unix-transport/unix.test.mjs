// The suite of src/unix.test.ts, on the build output. Run it with `node --test` in this directory.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { runtime } from '@lic/runtime';
import { realTransportWorld, testTransport } from '@lic/testkit';
import { unix } from './dist/unix.js';

testTransport(
  { describe, it },
  {
    name: 'unix',
    capabilities: {
      canAbort: true,
      seesOrderlyEnd: true,
      hasPorts: false,
      canHalfOpen: false,
      seesRefusal: true,
      canHangDial: false,
      showsCertificate: false,
      canInjectFaults: true,
      keepsProcessAlive: true,
    },
    async makeWorld() {
      const directory = await mkdtemp(join(tmpdir(), 'lic-unix-'));
      let sockets = 0;
      return realTransportWorld({
        runtime,
        freeAddress: () => `unix://${directory}/${++sockets}.sock`,
        make: (limits) => unix(limits),
        dispose: () => rm(directory, { recursive: true }),
      });
    },
  },
);
