import type { Duration } from '../util/duration.js';
import type { CallOptions, EnqueueOptions, SubmitOptions } from './options.js';

/** The options that all schedules have. */
export interface ScheduleOptions extends CallOptions, Pick<SubmitOptions, 'labels' | 'failureHandler'> {
  /** The time zone of the cron expression, such as `Europe/Berlin`. The default is UTC. */
  zone?: string | undefined;

  /** The longest random delay of each occurrence, up to an hour. */
  jitter?: Duration | undefined;

  /** What happens if the previous run hasn't finished. The default is `skip`. */
  overlap?: 'skip' | 'queue' | 'cancelRunning' | 'allow' | undefined;

  /** Which missed occurrences run. The default is `latest`. */
  catchUp?: 'latest' | 'all' | 'none' | undefined;

  /** The maximum age at which a missed occurrence still runs. */
  catchUpWindow?: Duration | undefined;

  /** The headers of each run. To remove a header that the stored schedule has, pass null as its value. */
  headers?: Readonly<Record<string, string | null>> | undefined;
}

/** The options of a recurring job. */
export type JobScheduleOptions = ScheduleOptions & Pick<EnqueueOptions, 'priority' | 'attempts' | 'timeout' | 'backoff' | 'maxBackoff'>;

/** The options of a recurring workflow. */
export type WorkflowScheduleOptions = ScheduleOptions & Pick<SubmitOptions, 'input' | 'documents'>;

/** Which schedules to list. */
export interface ScheduleQuery extends CallOptions {
  /** A part of the name, in any letter case. */
  nameContains?: string | undefined;
}
