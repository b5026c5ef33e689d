import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { keyIdOf, type LicenseSigner, schemeFor } from '@lic/core';
import { LicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { SerialQueue } from '@lic/runtime/internal/async';
import { isActingAsOwner } from '../system/as-owner.ts';

/** Far above the 1024 bytes of the longest signature in base64. */
const outputBytesMax = 65_536;

/**
 * Signs with an external program, such as the client of a hardware security module. The shell runs `command` with the
 * bytes to sign on standard input, and the program prints the signature in binary or base64. Its standard error goes to
 * the terminal, where it may ask for a PIN. One program runs at a time. `msMax` limits a signature's time, including
 * the wait for earlier ones.
 */
export function commandSigner(command: string, publicKey: string, msMax = Infinity): LicenseSigner {
  const queue = new SerialQueue();
  return {
    publicKey,
    async sign(message) {
      const untilMs = runtime.monotonic() + msMax;
      const signature = signatureIn(await queue.run(() => outputOf(command, message, untilMs - runtime.monotonic())));
      const scheme = schemeFor(publicKey);
      if (await scheme.verify(publicKey, message, signature)) return signature;
      const expected = `an ${scheme.alg} signature by key ${keyIdOf(publicKey)}`;
      throw failure(command, `expected ${expected}, got ${signature.length} bytes that are not such a signature`);
    },
  };
}

/** Decodes the output if it is base64. A binary signature practically always has bytes outside that alphabet. */
function signatureIn(output: Buffer): Uint8Array {
  const text = output.toString('latin1').replace(/\s/g, '');
  return /^[A-Za-z0-9+/_-]+={0,2}$/.test(text) ? Buffer.from(text, 'base64') : output;
}

async function outputOf(command: string, input: Uint8Array, leftMs: number): Promise<Buffer> {
  if (leftMs <= 0) throw failure(command, 'it timed out');
  // The command is root's, also while this process acts as an office's owner.
  const account = isActingAsOwner() ? { uid: 0, gid: process.getgid?.() } : {};
  const child = spawn(command, { ...account, shell: true, stdio: ['pipe', 'pipe', 'inherit'] });
  const ended = once(child, 'close');
  if (leftMs !== Infinity) {
    const overdue = runtime.setTimer(leftMs, () => {
      child.kill('SIGKILL');
      // A child of the shell may keep the pipe open.
      child.stdout.destroy(failure(command, 'it timed out'));
    });
    child.once('close', () => overdue.cancel());
  }
  // A program that exits without reading its input reports the reason itself.
  child.stdin.on('error', () => {}).end(input);
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of child.stdout) {
    chunks.push(chunk as Buffer);
    bytes += (chunk as Buffer).length;
    if (bytes > outputBytesMax) {
      child.kill();
      throw failure(command, `it printed more than ${outputBytesMax} bytes`);
    }
  }
  const [code, signal] = (await ended) as [number | null, string | null];
  if (code !== 0) throw failure(command, signal === null ? `it exited with ${code}` : `${signal} terminated it`);
  return Buffer.concat(chunks);
}

function failure(command: string, why: string): LicError {
  return new LicError('SIGNER_FAILED', `The signer failed: ${why}. Command:  ${command}`);
}
