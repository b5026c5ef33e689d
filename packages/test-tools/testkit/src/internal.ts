export { delayedLogStore } from './memory-log-store/delayed-log-store.ts';
export { delayFiles } from './simulated-disk/delay-files.ts';
export { sectorBytes } from './simulated-disk/simulated-file.ts';
export { AnswerDelay } from './virtual/answer-delay.ts';
