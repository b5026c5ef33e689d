import { readFileSync } from 'node:fs';
import { isatty } from 'node:tty';

/**
 * Whether this process is in the terminal's foreground process group. If so, the terminal sends its signals (Ctrl-C,
 * Ctrl-\, Ctrl-Z) to child processes too.
 */
export function isInForeground(): boolean {
  const facts = terminalFacts();
  return facts === undefined ? isAnyStreamTerminal() : facts.terminal !== '0' && facts.group === facts.foregroundGroup;
}

/**
 * Whether this process has an open terminal. Services have none, and a closed terminal is detached from its processes.
 */
export function hasTerminal(): boolean {
  const facts = terminalFacts();
  return facts === undefined ? isAnyStreamTerminal() : facts.terminal !== '0';
}

/** Whether the first process of this session, such as the login shell, is known to be running. */
export function isSessionLeaderRunning(): boolean {
  const session = terminalFacts()?.session;
  const leader = session === undefined ? undefined : terminalFacts(session);
  return leader !== undefined && leader.state !== 'Z';
}

/** Undefined except on Linux. */
function terminalFacts(pid = 'self') {
  try {
    // pid (comm) state ppid pgrp session tty_nr tpgid …: see proc(5). The name may contain spaces and parentheses.
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    const [state, , group, session, terminal, foregroundGroup] = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    return { state, group, session, terminal, foregroundGroup };
  } catch {
    return undefined;
  }
}

function isAnyStreamTerminal(): boolean {
  return [0, 1, 2].some((fd) => isatty(fd));
}
