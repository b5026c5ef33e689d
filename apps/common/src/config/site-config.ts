import * as z from 'zod';
import { addressExpected, isDialable } from './address.ts';

/** The most triads that a site's view lists. */
export const siteTriadsMax = 100;

/** The key `site` of a server's configuration. `file` is the schema of a path, and `key` that of a key or its path. */
export const siteConfigSchema = (file: z.ZodType<string, string>, key: z.ZodType<string, string>) =>
  z.strictObject({
    first: file.optional().meta({
      default: 'this file; `/etc/lic/config.yaml` for `/etc/lic/NAME/config.yaml`',
      description:
        'The configuration file of the first server that was set up on this machine. Used when the machine runs servers for several vendors. Set by `lic site add`.',
    }),
    others: z
      .array(
        z.strictObject({
          vendor: z.string().min(1).describe('The display name.'),
          servers: z
            .array(z.string().refine(isDialable, { error: addressExpected }))
            .min(1)
            .meta({ type: 'addresses', description: 'One address for each server of the triad.' }),
          vendorKey: key.meta({ type: 'key or path', description: "That vendor's public key." }),
        }),
      )
      .max(siteTriadsMax)
      .optional()
      .describe(
        'Triads that run on other machines. If this machine runs servers for several vendors, this list is read only from the configuration file specified by `site.first`.',
      ),
  });
