import { brand } from '../util/shared.js';

/** Return this from a handler to run a workflow. The workflow's output becomes the result of the job. */
// eslint-disable-next-line @typescript-eslint/no-unnecessary-type-parameters -- `handler` infers its result type from this parameter.
export class ChildWorkflow<Result = unknown> {
  static { brand(this, 'ChildWorkflow'); }

  /** Carries the type of the output for the compiler. It has no value. */
  declare readonly resultType?: Result;

  /**
   * @param document The workflow, as YAML or JSON text, or as an object.
   * @param input The value that the document reads as `$INPUT`.
   */
  constructor(readonly document: string | object, readonly input?: unknown) {}
}
