import type { PlantedBug } from '../planted-bug.ts';

const log = 'packages/consensus/src/log';

/** Bugs in the log store. */
export const storageBugs: readonly PlantedBug[] = [
  {
    name: 'damage-truncated',
    what: 'Damage in the middle of the log is cut off as if it were a torn tail.',
    breaks: ['I8'],
    focus: { faults: ['diskDamaged'], everyMs: 2_000, actions: [] },
    patches: [
      {
        file: `${log}/log-recovery.ts`,
        find: 'if (proven > batch || isForeign || isHeadless || behind.some(isCutOff)) {',
        replace: 'if (isHeadless && isForeign) {',
      },
    ],
  },
  {
    name: 'write-without-sync',
    what: 'A write is reported done without a sync.',
    breaks: ['I1', 'I4', 'bug'],
    focus: { faults: ['crash'], actions: [] },
    patches: [
      {
        file: `${log}/log-writer.ts`,
        find: '      await syncFile(current.file, { inPlace });\n',
        replace: '',
      },
    ],
  },
  {
    name: 'failed-sync-ignored',
    what: 'A failed sync is treated as a success.',
    breaks: ['I1', 'I4', 'bug'],
    focus: { faults: ['diskFailed'], actions: [] },
    patches: [
      {
        file: `${log}/log-writer.ts`,
        find: '      await syncFile(current.file, { inPlace });\n',
        replace: '      await syncFile(current.file, { inPlace }).catch(() => undefined);\n',
      },
    ],
  },
  {
    name: 'failed-write-acknowledged',
    what: 'A failed write is treated as a success.',
    breaks: ['I1', 'I4', 'bug'],
    focus: { faults: ['diskFailed', 'diskFull'], actions: [] },
    patches: [
      {
        file: 'packages/consensus/src/driver/disk-writer.ts',
        find: '        if (!this.#stopped) this.#fail(request, error);',
        replace: '        if (!this.#stopped && this.#fail !== error) this.#events.onStored(id);',
      },
    ],
  },
];
