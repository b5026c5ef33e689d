import { commandWord } from '../command-word.ts';
import type { NextStep } from '../values.ts';
import type { RecoveryReason, Step } from './step.ts';

type StepTo<Action extends Step['action']> = Step & { readonly action: Action };

/** Adds the command and the sentences to a step. */
export function wordedStep(step: Step): NextStep {
  const { action, server, why, keeps } = step;
  const command = commandOf(step);
  return {
    action,
    server,
    why,
    ...('other' in step && { other: step.other }),
    ...(keeps && { keeps: [...keeps] }),
    ...(command !== undefined && { command }),
    ...(step.why === 'yielding' && step.waitMs !== undefined && { waitMs: step.waitMs }),
    text: textOf(step, `\`${command}\``),
  };
}

function commandOf(step: Step): string | undefined {
  const server = commandWord(step.server);
  switch (step.action) {
    case 'rejoin':
      return `lic repair ${server} --join ${commandWord(step.other)}`;
    case 'repair':
    case 'recover':
      return `lic ${step.action} ${server}`;
    case 'acceptTime':
      return 'lic time accept';
    case 'acceptRollback':
      return 'lic recover --rolled-back';
    case 'confirmGone':
      return 'lic recover --other-gone';
    default:
      return undefined;
  }
}

function textOf(step: Step, command: string): string {
  switch (step.action) {
    case 'start':
      return startText(step);
    case 'reconnect':
      return step.why === 'linkFailed'
        ? `Restore the link between ${step.other} and ${step.server}: check the network and the firewalls in both directions. ${step.server} is running, and ${step.heardBy} still reaches it.`
        : `Restore the connection to ${step.server}, as the notice about that server describes.`;
    case 'rejoin':
      return rejoinText(step, command);
    case 'repair':
      return repairText(step, command);
    case 'recover':
      return recoveryText(step.why, step.server, command);
    case 'acceptTime':
      return `Check the clocks with \`lic time\`, and then run ${command}.`;
    case 'acceptRollback':
      return `Run ${command}.`;
    case 'confirmGone':
      return confirmationText(step, command);
    case 'wait':
      return waitText(step);
  }
}

function startText(step: StepTo<'start'>): string {
  const { server } = step;
  const start = `Start ${server}, or restore the connection to it if it is running.`;
  if (step.why === 'unreachable') return start;
  const stopped = step.keepStopped.join(' and ');
  if (step.why === 'newerInstance') {
    const keep = stopped === '' ? '' : ` Keep ${stopped} stopped until then.`;
    const without =
      step.yielding === undefined
        ? 'restart the other servers'
        : `run \`lic recover --other-gone\` on ${step.yielding}`;
    return `${start} It was last seen in a newer instance, whose data the reachable servers lack.${keep} If ${server} is permanently lost, ${without} to continue with the older data.`;
  }
  const when = step.after.length === 0 ? start : `Start ${server} only after ${step.after.join(' and ')} has rejoined.`;
  if (stopped === '') return when;
  return `${when} Keep ${stopped} stopped: two old servers would form a second instance.`;
}

function rejoinText({ server, other, why, recoveredAtMs }: StepTo<'rejoin'>, command: string): string {
  const instance =
    recoveredAtMs === null
      ? `the instance of ${other}`
      : `the instance that was recovered at ${timeText(recoveredAtMs)}`;
  const text = `On ${server}, run ${command} to join ${instance}. It previews what would be lost, and keeps a copy.`;
  return why === 'notJoined' ? `${text} A server without data joins automatically instead.` : text;
}

function repairText(step: StepTo<'repair'>, command: string): string {
  if (step.why === 'diskFailed')
    return `Once the disk works again, run ${command} to reopen the log without a restart.`;
  if (step.why !== 'needsResync') return `Run ${command}, which keeps a copy of the other history.`;
  const repair = `${command}, which resyncs it from the other servers.`;
  if (step.after.length === 0) return `Run ${repair}`;
  const later = `When ${step.after.join(' and ')} are up and in sync, run ${repair}`;
  if (step.fallback === undefined) return later;
  const lost = step.fallback === step.server ? 'the unreachable servers are' : 'the unreachable server is';
  return `${later} If ${lost} permanently lost, run \`lic recover ${commandWord(step.fallback)}\` instead.`;
}

function recoveryText(why: RecoveryReason, server: string, command: string): string {
  switch (why) {
    case 'onlyData':
      return `Only ${server} has data. Restore the data directories of the other servers. If those directories are lost, run ${command}.`;
    case 'onlyCompleteLog':
      return `Only ${server} has the complete log, so no quorum can form. Run ${command}.`;
    case 'onlyServer':
      return `Run ${command}, which keeps the intact part of the log.`;
    case 'newestData':
      return `To resume service with the data on ${server}, run ${command}.`;
    case 'otherHistory':
      return `Run ${command}. The other servers keep a copy of their history.`;
    case 'noLeader':
      return `If ${server} still has no leader after a minute, run ${command}, so that the other servers can join it.`;
  }
}

function waitText(step: StepTo<'wait'>): string {
  const { server } = step;
  return step.why === 'catchingUp'
    ? `Wait until ${server} has caught up and can vote. \`lic status\` shows its progress.`
    : `Wait until ${server} has a leader. If it has none after a minute, see \`lic status\` on ${server}.`;
}

function confirmationText({ server, endsByRejoin }: StepTo<'confirmGone'>, command: string): string {
  const wait = 'Each feature then opens after its own reclaim timeout.';
  return endsByRejoin
    ? `Only if a server of the other instance is permanently lost, run ${command} on ${server}. Otherwise the last rejoin has the same effect. ${wait}`
    : `Once the servers of the other instance have rejoined or are stopped, run ${command} on ${server}. ${wait}`;
}

function timeText(atMs: number): string {
  return `${new Date(atMs).toISOString().slice(0, 16).replace('T', ' ')} UTC`;
}
