import { SwimError } from '../errors.js';
import { brand } from '../util/shared.js';
import type { Job } from './job.js';

/** The error with which `enqueueMany` rejects if any job has an error. The other jobs are stored, and will run. */
export class BatchError extends AggregateError {
  static { brand(this, 'BatchError'); }

  override readonly name: string = 'BatchError';

  /** For each request, in order, its job or its error. */
  readonly results: readonly (Job | SwimError)[];

  constructor(results: readonly (Job | SwimError)[]) {
    const errors = results.filter((result) => result instanceof SwimError);
    const index = results.findIndex((result) => result instanceof SwimError);
    super(errors, `Enqueueing failed for ${errors.length} of ${results.length} jobs. At index ${index}: ${errors[0]?.message ?? ''}`);
    this.results = results;
  }
}
