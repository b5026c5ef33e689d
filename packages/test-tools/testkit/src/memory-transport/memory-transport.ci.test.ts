import { describe, it } from 'vitest';
import { testTransport } from '../transport-suite/transport-suite.ts';
import { memoryWorld } from './memory-world.ts';

testTransport(
  { describe, it },
  {
    name: 'memory',
    capabilities: {
      canAbort: true,
      seesOrderlyEnd: true,
      hasPorts: true,
      canHalfOpen: true,
      seesRefusal: true,
      canHangDial: true,
      showsCertificate: false,
    },
    makeWorld: () => Promise.resolve(memoryWorld()),
  },
);
