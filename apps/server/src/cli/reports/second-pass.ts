import { SecondPassNeeded, type Shift } from '@lic/usage/internal';

/**
 * Reads a record once, or twice if a reset of license time has undone more records than one pass can correct.
 *
 * @param isRepeatable False if the input can't be read again, or the output can't be taken back.
 */
export async function withSecondPass<Result>(
  { isRepeatable }: { readonly isRepeatable: boolean },
  read: (shifts?: readonly Shift[]) => Promise<Result>,
): Promise<Result> {
  try {
    return await read();
  } catch (error) {
    if (error instanceof SecondPassNeeded && isRepeatable) return read(error.shifts);
    throw error;
  }
}
