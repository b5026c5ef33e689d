import { describe, it } from 'vitest';
import { testConsensus } from '../consensus-suite/consensus-suite.ts';
import { memoryConsensusWorld } from './memory-consensus-world.ts';

testConsensus(
  { describe, it },
  {
    name: 'memory',
    capabilities: {
      isShared: true,
      canCutOff: true,
      canPause: true,
      canDelay: true,
      canRestore: true,
      canBreak: true,
      canRestart: true,
      canCrash: true,
      canStepWall: true,
      canCountConnections: true,
    },
    makeWorld: () => Promise.resolve(memoryConsensusWorld()),
  },
);
