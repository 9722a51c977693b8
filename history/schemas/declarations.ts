/** Validates what a workload declares about its operations, in its file and in a stored verdict. */

import { z } from 'zod';
import { type DataLayout, LAYOUT_PARTS, type OperationDeclarations } from '../declarations/declaration.ts';

const isLayout = (given: unknown): boolean =>
  given === null ||
  (typeof given === 'object' ? Object.values(given).every(isLayout) : LAYOUT_PARTS.some((part) => part === given));

const layoutSchema = z
  .unknown()
  .refine(
    isLayout,
    `must be one of "${LAYOUT_PARTS.join('", "')}", null, or an array or object of these`,
  ) as z.ZodType<DataLayout>;

const declarationSchema = z.strictObject({
  readOnly: z.boolean().exactOptional(),
  argument: layoutSchema.exactOptional(),
  answer: layoutSchema.exactOptional(),
});

export const declarationsSchema: z.ZodType<OperationDeclarations> = z.record(z.string(), declarationSchema);
