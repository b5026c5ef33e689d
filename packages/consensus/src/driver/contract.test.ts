import { testConsensus } from '@lic/testkit';
import { describe, it } from 'vitest';
import { raftWorld } from '../testing/raft-world.ts';

testConsensus(
  { describe, it },
  {
    name: 'Raft',
    capabilities: {
      isShared: false,
      canCutOff: true,
      canPause: true,
      canDelay: true,
      canBreak: true,
      canStepWall: true,
      canCountConnections: true,
    },
    makeWorld: () => Promise.resolve(raftWorld('contract')),
  },
);
