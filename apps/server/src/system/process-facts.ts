import { readFileSync } from 'node:fs';

/** A process's place among the others. */
interface ProcessFacts {
  readonly state: string;
  readonly parent: number;
  readonly group: number;
  readonly session: number;
  /** 0 if it has no controlling terminal. */
  readonly terminal: number;
  readonly foregroundGroup: number;
}

/** Undefined except on Linux, and for a process that has ended or is hidden. */
export function processFacts(pid: number | 'self'): ProcessFacts | undefined {
  try {
    // pid (comm) state ppid pgrp session tty_nr tpgid …: see proc(5). The name may contain spaces and parentheses.
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    const [state = '', ...numbers] = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    const [parent = 0, group = 0, session = 0, terminal = 0, foregroundGroup = 0] = numbers.map(Number);
    return { state, parent, group, session, terminal, foregroundGroup };
  } catch {
    return undefined;
  }
}
