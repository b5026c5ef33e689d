import { dirname, resolve } from 'node:path';
import { addressExpected, isDialable } from '@lic/common/src/config/address.ts';
import { parseConfig } from '@lic/common/src/config/config-issues.ts';
import { durationSchema } from '@lic/common/src/config/duration.ts';
import { fileKinds } from '@lic/common/src/files/file-kinds.ts';
import { readText } from '@lic/common/src/files/read-file.ts';
import { releaseSchema } from '@lic/core/internal';
import { protocolLimits } from '@lic/protocol/internal';
import * as z from 'zod';

const name = z.string().min(1).max(protocolLimits.nameCharsMax);
const keyExpected = "expected the vendor's public key, or its file";

function configSchema(base: string) {
  const path = z
    .string()
    .min(1)
    .transform((file) => resolve(base, file));
  const releasedAt = z.union(releaseSchema.options, 'expected a date such as 2026-12-31');
  const vendor = z.strictObject({
    servers: z.array(z.string().refine(isDialable, { error: addressExpected })).min(1),
    /** The vendor's public key, or its file. */
    vendorKey: z.union([z.string().regex(/^(ed25519|rsa):/, keyExpected), path], keyExpected),
    ca: path.optional(),
    /** The secret of an administrator, which lets the loop ask what the policy allows a user or project. */
    tokenFile: path.optional(),
    /** What is booked for a license of Slurm, by its name before the `@`. Default: any version of that feature. */
    licenses: z.record(name, z.strictObject({ feature: name, version: name, releasedAt }).partial()).default({}),
  });
  return z.strictObject({
    /** Where the hooks and the loop keep the keys of running jobs. */
    directory: path.prefault('/var/spool/slurmctld/lic'),
    /** How long a prolog waits for seats. */
    wait: durationSchema(protocolLimits.waitMsMax).prefault('10m'),
    /** How often the loop compares Slurm with the servers. */
    interval: durationSchema(3_600_000).prefault('5s'),
    /** By the name after the `@` of Slurm's licenses. */
    vendors: z.record(name, vendor).refine((all) => Object.keys(all).length > 0, 'expected at least one vendor'),
  });
}

/** The configuration of `lic slurm`, with absolute paths and durations in milliseconds. */
export type SlurmConfig = z.output<ReturnType<typeof configSchema>>;

/** Reads the configuration of `lic slurm`. Throws `CONFIG_INVALID`. */
export async function readSlurmConfig(path: string): Promise<SlurmConfig> {
  return parseConfig(configSchema(dirname(path)), await readText(path, fileKinds.configuration), path);
}
