/**
 * Preloaded into a server (`node --import`). SIGUSR2 runs a full garbage collection, so that only live memory is
 * measured.
 */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc') as () => void;
process.on('SIGUSR2', () => collect());
