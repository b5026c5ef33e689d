import { runtime } from '@lic/runtime';
import { startDirectly } from './direct-program.ts';
import { startThrough } from './parented-program.ts';
import { PerlParent } from './perl-parent.ts';
import { procTable } from './process-table.ts';
import type { Program, ProgramRequest } from './program.ts';
import { relayedSignals } from './relayed-signals.ts';
import { startError } from './start-error.ts';

/** Starts a program as transparently as this system allows. */
export async function startProgram(request: ProgramRequest): Promise<Program> {
  const parent = PerlParent.spawn(request.stdio, relayedSignals);
  const system = { runtime, table: procTable };
  try {
    return await (parent === undefined ? startDirectly(request) : startThrough(parent, request, system));
  } catch (error) {
    throw startError(request.command[0] ?? '', request.env['PATH'], error);
  }
}
