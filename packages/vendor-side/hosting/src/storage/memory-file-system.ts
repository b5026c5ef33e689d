import { type FileSystem, LicError, type OpenFile } from '@lic/interfaces';

interface MemoryFile {
  /** Its length is the file's capacity. */
  bytes: Uint8Array;
  sizeBytes: number;
}

/** Files in memory. Each call takes one microtask, and every directory exists. */
export function memoryFileSystem(): FileSystem {
  const files = new Map<string, MemoryFile>();
  const existing = (path: string): MemoryFile => {
    const file = files.get(path);
    if (file === undefined) throw systemError('ENOENT', `${path} does not exist.`);
    return file;
  };
  return {
    makeFolder: async () => {},
    syncFolder: async () => {},
    async list(directory) {
      const inside = [...files.keys()].filter((path) => path.startsWith(`${directory}/`));
      return [...new Set(inside.map((path) => path.slice(directory.length + 1).replace(/\/.*/, '')))];
    },
    async open(path, mode) {
      if (mode === 'create' && files.has(path)) throw systemError('EEXIST', `${path} exists.`);
      if (mode === 'create' || mode === 'replace') files.set(path, { bytes: new Uint8Array(0), sizeBytes: 0 });
      return opened(existing(path));
    },
    async rename(from, to) {
      const file = existing(from);
      files.delete(from);
      files.set(to, file);
    },
    async remove(path) {
      existing(path);
      files.delete(path);
    },
  };
}

function opened(file: MemoryFile): OpenFile {
  return {
    async read(buffer, length, position) {
      const part = file.bytes.subarray(position, Math.min(position + length, file.sizeBytes));
      buffer.set(part);
      return part.length;
    },
    async write(buffer, from, length, position) {
      const end = position + length;
      if (end > file.bytes.length) {
        const grown = new Uint8Array(2 * end);
        grown.set(file.bytes);
        file.bytes = grown;
      }
      file.bytes.set(buffer.subarray(from, from + length), position);
      file.sizeBytes = Math.max(file.sizeBytes, end);
      return length;
    },
    sync: async () => {},
    sizeBytes: async () => file.sizeBytes,
    close: async () => {},
  };
}

function systemError(code: 'ENOENT' | 'EEXIST', message: string): LicError {
  return new LicError(code, message);
}
