import type { FileSystem } from '@lic/interfaces';
import type { AnswerDelay } from '../virtual/answer-delay.ts';

/** Makes a file system in memory and its open files answer late. Returns the same file system. */
export function delayFiles(fileSystem: FileSystem, delay: AnswerDelay): FileSystem {
  delay.reads(fileSystem, 'list', 'open');
  delay.writes(fileSystem, 'rename', 'remove');
  const open = fileSystem.open.bind(fileSystem);
  fileSystem.open = async (...args) => {
    const file = await open(...args);
    delay.reads(file, 'read');
    delay.writes(file, 'write', 'sync', 'close');
    return file;
  };
  return fileSystem;
}
