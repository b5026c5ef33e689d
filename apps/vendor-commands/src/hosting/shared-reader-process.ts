import { ownCommand } from '@lic/common/src/system/own-command.ts';
import type { ReportProcess } from '@lic/hosting/internal';
import { ReaderProcess, readerThat } from '@lic/server/src/daemon/usage-process.ts';

/** Starts a process that reads the usage records of the customers of a hosting process. Each request names its record. */
export function sharedReaderProcess(): ReportProcess {
  const running = new ReaderProcess(ownCommand('report', 'read', '.'));
  return {
    get isOver() {
      return running.isOver;
    },
    readerOf: (directory) => readerThat((request) => running.ask({ ...request, directory })),
    end: () => running.stop(),
  };
}
