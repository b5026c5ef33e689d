import type { AdminResult } from '@lic/client';
import { adminKeyOf, adminRoles } from '@lic/core/internal';
import type { AdminRequest } from '@lic/protocol';
import type { ServerOptions } from '@lic/server-app';
import type { SeededRandom, VirtualWorld } from '@lic/testkit';
import * as z from 'zod';
import type { Fail } from '../checks/violation.ts';
import type { Feature } from '../cluster/cluster-license.ts';
import type { AccountAction } from '../faults/fault-kinds.ts';
import { generateGroupPolicy } from './policies.ts';
import { directoryGroups, SimulatedDirectory } from './simulated-directory.ts';
import { simulatedSignIn } from './simulated-sign-in.ts';

export interface AccountsParts {
  readonly world: VirtualWorld;
  /** The features that have seats of their own. */
  readonly pools: () => readonly Feature[];
  readonly fail: Fail;
}

interface Details {
  readonly id: number;
  readonly random: SeededRandom;
  /** Asks some server, by default with its `admin.token`, and with no secret if that is null. Undefined: it failed. */
  readonly ask: (request: AdminRequest, secret?: string | null) => Promise<AdminResult | undefined>;
}

const startedSchema = z.object({ device: z.object({ ticket: z.string() }) });
/** A request that is recorded, needs the role `operator`, and disturbs nothing. */
const recorded: AdminRequest = { verb: 'directorySync' };

/** The directory and the identity provider of a run, and the actions that use them. */
export class Accounts {
  readonly serverOptions: Pick<ServerOptions, 'directory' | 'signIn'>;
  readonly #parts: AccountsParts;
  readonly #directory: SimulatedDirectory;

  constructor(parts: AccountsParts) {
    const { world } = parts;
    this.#parts = parts;
    this.#directory = new SimulatedDirectory(world.runtime('directory'), world.random.fork('groups'));
    const settings = { source: this.#directory, everyMs: 1_000 };
    this.serverOptions = { directory: () => settings, signIn: simulatedSignIn };
  }

  /** Returns whether the action succeeded. */
  async do(kind: AccountAction, details: Details): Promise<boolean> {
    switch (kind) {
      case 'groupPolicy': {
        const text = generateGroupPolicy(details.random, this.#parts.pools());
        return (await details.ask({ verb: 'policyApply', text })) !== undefined;
      }
      case 'members':
        await this.#changeMembers(details);
        return true;
      case 'signIn':
        return this.#signIn(details);
      case 'role':
        return this.#changeRole(details);
    }
  }

  async #changeMembers({ random, ask }: Details): Promise<void> {
    this.#directory.change(random);
    // The leader also syncs automatically.
    if (random.chance(0.3)) return;
    await ask(random.chance(0.6) ? { verb: 'directoryConfirm', groups: directoryGroups } : { verb: 'directorySync' });
    if (random.chance(0.3)) await ask({ verb: 'acknowledge', notice: 'DIRECTORY_UNCONFIRMED' });
  }

  async #signIn({ id, random, ask }: Details): Promise<boolean> {
    const { fail } = this.#parts;
    const secret = `secret-${id}`;
    const { publicKey: key } = await adminKeyOf(secret);
    const started = await ask({ verb: 'signInStart', key }, null);
    if (started === undefined) return false;
    const ticket = `${startedSchema.parse(started.result).device.ticket} ${random.pick(adminRoles)}`;
    const finish: AdminRequest = { verb: 'signInFinish', key, flow: { ticket } };
    if (!(await ask(finish, null))) return false;
    await ask(recorded, secret);
    if (random.chance(0.5) && (await ask({ verb: 'signOut' }, secret))) {
      if (await ask(recorded, secret)) fail('rules', `${secret} was accepted after its sign-out`);
      if (await ask(finish, null)) fail('rules', `the token of ${secret} was accepted twice`);
    }
    return true;
  }

  async #changeRole({ id, random, ask }: Details): Promise<boolean> {
    const name = random.pick(adminRoles);
    const { publicKey: key } = await adminKeyOf(`secret-${id}`);
    const request = random.pick<AdminRequest>([
      { verb: 'adminAdd', name, key, role: name },
      { verb: 'adminAdd', name, key, role: name, forMs: 2_000 },
      { verb: 'adminRemove', name },
      { verb: 'adminSignOut', name },
    ]);
    return (await ask(request)) !== undefined;
  }
}
