/**
 * The floor plus the minimum needed to grant seats: messages are JSON, and all three processes run the ledger. It has
 * no terms, leases, session failover or error handling. An upper bound for a triad built from these parts.
 *
 * node floor-with-ledger.js FILE [PORT PORT]
 *
 * Ports as for the floor.
 */
import type { Socket } from 'node:net';
import type { LedgerResult } from '@lic/core';
import { createLedger, encodeCommand } from '@lic/core/internal/ledger';
import { openingCommand } from '../ledger/filled-ledger.ts';
import { AppendFile } from './append-file.ts';
import { framed, wholeFrames } from './frames.ts';
import { acknowledge, listen, othersAt } from './links.ts';
import { Replication } from './replication.ts';

/** A standby delays applying by as much as one in the triad does. */
const applyAfterMs = 20;

const [path = '', ...ports] = process.argv.slice(2);
const file = await AppendFile.open(path);
const ledger = createLedger({ verifyLicense: () => undefined });
let index = 0;
const apply = (command: Uint8Array): LedgerResult['reply'] => ledger.apply(++index, command).reply;
apply(encodeCommand(openingCommand));

if (ports.length === 0) {
  let waiting: Uint8Array[] = [];
  const applyAll = (): void => {
    for (const command of waiting) apply(command);
    waiting = [];
  };
  listen((leader) =>
    wholeFrames((commands, bytes) => {
      file.appendNow(bytes);
      acknowledge(leader, commands.length);
      if (waiting.length === 0) setTimeout(applyAll, applyAfterMs);
      waiting.push(...commands);
    }),
  );
} else {
  interface Caller {
    readonly client: Socket;
    readonly command: Uint8Array;
  }
  const answer = ({ client, command }: Caller): void => {
    const reply = apply(command);
    if (reply.kind !== 'granted' && reply.kind !== 'done') throw new Error(JSON.stringify(reply));
    const grant = reply.kind === 'granted' ? reply.grant.id : undefined;
    client.write(framed(Buffer.from(JSON.stringify({ epoch: reply.epoch, grant }))));
  };
  const replication = new Replication<Caller>(file, await othersAt(ports), answer);
  listen((client) =>
    wholeFrames((payloads) => {
      for (const payload of payloads) {
        const command = encodeCommand({ ...JSON.parse(String(payload)), at: openingCommand.at });
        replication.add(framed(command), [{ client, command }]);
      }
    }),
  );
}
