import { releaseSchema } from '@lic/core/internal';
import * as z from 'zod';
import { protocolLimits } from './limits.ts';
import { nameSchema } from './values.ts';

/** A number of seats or units. */
export const countSchema = z.int().min(1).max(protocolLimits.countMax);

/**
 * The request for one feature in a checkout. `releasedAt`, `display`, `shareKey` and `countMin`: from protocol version
 * 2 on.
 */
export const checkoutItem = {
  feature: nameSchema,
  /** The lowest acceptable version. */
  version: nameSchema.optional(),
  /** The release date of the product. */
  releasedAt: releaseSchema.optional(),
  /** The user's display. The license may share seats by it or by `shareKey`, as well as by user and host. */
  display: nameSchema.optional(),
  shareKey: nameSchema.optional(),
  count: countSchema,
  /** The smallest acceptable count. */
  countMin: countSchema.optional(),
};

/** The other features of a checkout. */
export const moreItems = z.array(z.strictObject(checkoutItem)).min(1).max(protocolLimits.moreFeaturesMax);
