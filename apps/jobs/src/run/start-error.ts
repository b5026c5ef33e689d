import { closeSync, existsSync, openSync, readSync, statSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { errorCode, LicError } from '@lic/interfaces';

/** Linux follows this many `#!` lines. */
const interpretersMax = 5;
/** Enough for a `#!` line, and for the headers that name the loader of an ELF file. */
const headBytes = 4_096;

/** Explains why `command` did not start. The system reports a missing interpreter as if the program were missing. */
export function startError(command: string, path: string | undefined, cause: unknown): LicError {
  // The checks of a batch file give their own reason.
  if (cause instanceof LicError) return cause;
  if (errorCode(cause) !== 'ENOENT')
    return new LicError('PROGRAM_NOT_EXECUTABLE', `${command}: it can't be executed (${errorCode(cause)})`, { cause });
  const candidates = command.includes('/') ? [command] : (path ?? '').split(delimiter).map((to) => join(to, command));
  const why = candidates.map((file) => missingInterpreter(file)).find((text) => text !== undefined);
  return new LicError('PROGRAM_NOT_FOUND', `${command}: ${why ?? 'the program does not exist'}`, { cause });
}

function missingInterpreter(file: string, depth = 0): string | undefined {
  const interpreter = depth < interpretersMax ? interpreterOf(file) : undefined;
  if (interpreter === undefined) return undefined;
  const { kind, name } = interpreter;
  const shown = JSON.stringify(name);
  if (existsSync(name)) {
    const inner = missingInterpreter(name, depth + 1);
    return inner && `its ${kind} ${shown} can't start, because ${inner}`;
  }
  const missing = `its ${kind} ${shown} does not exist`;
  if (kind === 'loader') return `${missing}; the program was built for another architecture or C library`;
  return name.endsWith('\r') ? `${missing}; the script has Windows line endings (CRLF)` : missing;
}

function interpreterOf(file: string): { kind: 'interpreter' | 'loader'; name: string } | undefined {
  let fd: number | undefined;
  try {
    if (!statSync(file).isFile()) return undefined;
    const opened = openSync(file, 'r');
    fd = opened;
    const readAt = (position: number): Buffer => {
      const bytes = Buffer.alloc(headBytes);
      return bytes.subarray(0, readSync(opened, bytes, 0, headBytes, position));
    };
    const head = readAt(0);
    const name = /^#![ \t]*([^ \t\n]+)/.exec(head.toString())?.[1];
    if (name !== undefined) return { kind: 'interpreter', name };
    const offset = loaderOffset(head);
    return offset === undefined ? undefined : { kind: 'loader', name: readAt(offset).toString().replace(/\0.*/s, '') };
  } catch {
    // The file is missing, unreadable or malformed.
    return undefined;
  } finally {
    if (fd !== undefined) closeSync(fd);
  }
}

/** The offset of the `PT_INTERP` segment in a little-endian ELF file: see elf(5). */
function loaderOffset(head: Buffer): number | undefined {
  if (head.toString('latin1', 0, 4) !== '\x7fELF' || head[5] !== 1) return undefined;
  const is64Bit = head[4] === 2;
  const field = is64Bit
    ? { phoff: 32, phentsize: 54, phnum: 56, offset: 8 }
    : { phoff: 28, phentsize: 42, phnum: 44, offset: 4 };
  const addressAt = (at: number): number => (is64Bit ? Number(head.readBigUInt64LE(at)) : head.readUInt32LE(at));
  const interpreterSegment = 3;
  for (let index = 0; index < head.readUInt16LE(field.phnum); index++) {
    const header = addressAt(field.phoff) + index * head.readUInt16LE(field.phentsize);
    if (head.readUInt32LE(header) === interpreterSegment) return addressAt(header + field.offset);
  }
  return undefined;
}
