import { SwimError } from '../errors.js';
import type { CreateScheduleRequest, Schedule } from '../generated/swim/v1/schedules_pb.js';
import type { Swim } from '../swim.js';
import type { Failover } from '../transport/failover.js';
import { hasCode, unlessMissing } from '../transport/failure.js';
import { checkOptions, text } from '../util/checks.js';
import type { Received } from '../util/json-types.js';
import type { Handler } from '../worker/handler.js';
import { newKey } from './call-ids.js';
import { dateOf } from './job-details.js';
import { Job } from './job.js';
import { CALL, SCHEDULE_QUERY } from './option-checks.js';
import type { CallOptions } from './options.js';
import { pagesOf } from './pages.js';
import type { JobScheduleOptions, ScheduleOptions, ScheduleQuery, WorkflowScheduleOptions } from './schedule-options.js';
import { jobSchedule, workflowSchedule } from './schedule-requests.js';

// The label with which a .NET application marks the schedules that it declares in code.
const DECLARED_BY = 'declared-by';

/** A snapshot of a schedule. */
export interface ScheduleInfo {
  readonly name: string;

  /** The name of the handler or workflow that it runs. */
  readonly jobName: string;

  readonly cron: string;
  readonly zone: string;

  /** The cron expression in English. */
  readonly description: string;

  readonly paused: boolean;

  /** The next occurrence. It is undefined while the schedule is paused. */
  readonly nextRunAt: Date | undefined;

  readonly lastRunId: string | undefined;
  readonly lastRunAt: Date | undefined;

  /** Why an occurrence that is due is still waiting. */
  readonly problem: string | undefined;
}

/** The schedules (recurring jobs) of a cluster. A name has 1 to 64 letters, digits, underscores, hyphens, periods or colons. */
export class Schedules {
  readonly #swim: Swim;
  readonly #failover: Failover;
  readonly #namespace: string;
  readonly #warn: (warning: string) => void;

  /** @internal */
  constructor(swim: Swim, failover: Failover, namespace: string, warn: (warning: string) => void) {
    this.#swim = swim;
    this.#failover = failover;
    this.#namespace = namespace;
    this.#warn = warn;
  }

  /**
   * Creates or replaces a recurring job. Every run gets the same arguments, and a paused schedule stays paused. Unless the options or the
   * handler say otherwise, a run has 8 attempts.
   *
   * It rejects with `SCHEDULE_DECLARED` if a .NET application declares the schedule in code, and with `SCHEDULE_HEADERS_DIFFER` if it
   * would change a stored header that isn't in the option `headers`.
   */
  set<Args>(
    name: string, cron: string, handler: Handler<Args>,
    ...rest: undefined extends Args
      ? [args?: NoInfer<Args>, options?: JobScheduleOptions]
      : [args: NoInfer<Args>, options?: JobScheduleOptions]
  ): Promise<ScheduleInfo>;

  /** Creates or replaces a recurring job for a handler in any language, by its name. */
  set(name: string, cron: string, handler: string, args?: unknown, options?: JobScheduleOptions): Promise<ScheduleInfo>;

  async set(name: string, cron: string, handler: Handler | string, args?: unknown, options: JobScheduleOptions = {}) {
    return this.#save({ ...jobSchedule(handler, args, options, this.#namespace), name, cron }, options);
  }

  /** Creates or replaces a schedule that submits a workflow document, with the same rules as {@link set}. */
  async setWorkflow(name: string, cron: string, document: string | object, options: WorkflowScheduleOptions = {}): Promise<ScheduleInfo> {
    return this.#save({ ...workflowSchedule(document, options, this.#namespace), name, cron }, options);
  }

  /** Returns a schedule, or null if none has this name. */
  async get(name: string, options: CallOptions = {}): Promise<ScheduleInfo | null> {
    const stored = await this.#read(this.#requestFor('get', name, options), options.signal);
    return stored && infoOf(stored);
  }

  /** Returns all matching schedules, sorted by name. It rejects with `NO_REPLICA_REACHABLE` if the list would be incomplete. */
  async list(query: ScheduleQuery = {}): Promise<ScheduleInfo[]> {
    checkOptions('schedules.list', query, SCHEDULE_QUERY);
    const request = { namespace: query.namespace ?? this.#namespace, nameContains: query.nameContains, pageSize: 1_000 };
    const pages = pagesOf(this.#failover, (api, pageToken, call) => api.listSchedules({ ...request, pageToken }, call), query.signal);
    const all: ScheduleInfo[] = [];
    for await (const { schedules } of pages) all.push(...schedules.map(infoOf));
    return all.sort((a, b) => (a.name < b.name ? -1 : 1));
  }

  /** Pauses a schedule. Its occurrences are skipped until you resume it. */
  async pause(name: string, options: CallOptions = {}): Promise<void> {
    const request = this.#requestFor('pause', name, options);
    await this.#failover.call((api, call) => api.pauseSchedule(request, call), options.signal);
  }

  /** Resumes a schedule at its next occurrence. */
  async resume(name: string, options: CallOptions = {}): Promise<void> {
    const request = this.#requestFor('resume', name, options);
    await this.#failover.call((api, call) => api.resumeSchedule(request, call), options.signal);
  }

  /** Starts one run now, even if the schedule is paused or another run is in progress. */
  async trigger<Result = unknown>(name: string, options: CallOptions = {}): Promise<Job<Received<Result>>> {
    const request = { ...this.#requestFor('trigger', name, options), requestId: newKey() };
    const { workflowId } = await this.#failover.call((api, call) => api.triggerSchedule(request, call), options.signal);
    return new Job(this.#swim, { workflowId }, request.namespace, false);
  }

  /** Deletes a schedule, and keeps its runs. Returns false if none has this name. Like {@link set}, it rejects a declared schedule. */
  async delete(name: string, options: CallOptions = {}): Promise<boolean> {
    const request = this.#requestFor('delete', name, options);
    const stored = await this.#read(request, options.signal);
    if (!stored) return false;
    rejectDeclared(name, stored.labels[DECLARED_BY]);
    await this.#failover.call((api, call) => api.deleteSchedule({ ...request, ifExists: true }, call), options.signal);
    return true;
  }

  async #save(request: CreateScheduleRequest, { headers = {}, signal }: ScheduleOptions): Promise<ScheduleInfo> {
    const { namespace, name, cron, labels } = request;
    text(name, 'The name of a schedule');
    text(cron, 'The cron expression');
    if (DECLARED_BY in labels) throw new TypeError(`The label '${DECLARED_BY}' marks schedules that are declared in code. Choose another.`);
    rejectDeclared(name, await this.#declarerOf(namespace, name, signal));

    // Creating an identical schedule writes nothing, whereas every replacement is written to disk.
    const saved = await this.#create(request, signal).catch((error: unknown) => {
      if (!hasCode(error, 'SCHEDULE_EXISTS')) throw error;
      return this.#replace(request, headers, signal);
    });
    for (const warning of saved.warnings) this.#warn(`Schedule '${name}': ${warning}`);
    return infoOf(saved);
  }

  async #create(request: CreateScheduleRequest, signal: AbortSignal | undefined): Promise<Schedule> {
    try {
      return await this.#failover.call((api, call) => api.createSchedule(request, call), signal);
    } catch (error) {
      // A node before version 0.8 ignores the job, and so misses the document.
      if (!request.job || !(error instanceof SwimError) || !error.message.includes('The document is empty')) throw error;
      throw new SwimError('MEMBER_TOO_OLD', 'The node is too old to schedule a job. Upgrade nodes before clients.');
    }
  }

  async #replace(request: CreateScheduleRequest, namedHeaders: object, signal: AbortSignal | undefined): Promise<Schedule> {
    const { name, namespace } = request;
    const expected = unnamedChanges(await this.#create({ ...request, replace: true, dryRun: true }, signal), namedHeaders);
    if (expected) {
      throw headersDiffer(`The schedule '${name}' wasn't changed, because it is stored with other values for the headers ${expected}.`);
    }

    // Another caller may have saved the schedule since the check. The old values can't be restored, because no node reveals them.
    const saved = await this.#create({ ...request, replace: true }, signal);
    const changed = unnamedChanges(saved, namedHeaders);
    if (!changed) return saved;
    const remedy = await this.#failover.call((api, call) => api.pauseSchedule({ name, namespace }, call), undefined).then(
      () => 'It is now paused. Set it again, and then resume it.', () => "Set it again now, because it couldn't be paused.");
    throw headersDiffer(`Replacing the schedule '${name}' changed the headers ${changed}. ${remedy}`);
  }

  // An application may declare a schedule that it hasn't saved yet.
  async #declarerOf(namespace: string, name: string, signal: AbortSignal | undefined): Promise<string | undefined> {
    const stored = await this.#read({ namespace, name }, signal);
    if (stored) return stored.labels[DECLARED_BY];
    const { schedules } = await this.#failover.call((api, call) => api.listDeclarations({ namespace }, call), signal);
    return schedules.find((declared) => declared.name === name)?.application;
  }

  #read(request: { namespace: string; name: string }, signal: AbortSignal | undefined): Promise<Schedule | null> {
    return unlessMissing(this.#failover.call((api, call) => api.getSchedule(request, call), signal));
  }

  #requestFor(method: string, name: string, options: CallOptions): { namespace: string; name: string } {
    text(name, 'The name of a schedule');
    checkOptions(`schedules.${method}`, options, CALL);
    return { namespace: options.namespace ?? this.#namespace, name };
  }
}

function rejectDeclared(name: string, application: string | undefined): void {
  if (application === undefined) return;
  const problem = `The schedule '${name}' belongs to the code of the application '${application}', which would undo this change.`;
  throw new SwimError('SCHEDULE_DECLARED', `${problem} Choose another name, or change the declaration.`);
}

// A header that the call doesn't name comes from the caller's context or is missing there, so the runs could get another tenant. Swim's own
// headers don't say whose work it is.
function unnamedChanges({ changedHeaders }: Schedule, named: object): string {
  return changedHeaders.filter((header) => !Object.hasOwn(named, header) && !/^swim-|^trace(parent|state)$/.test(header)).join(', ');
}

function headersDiffer(problem: string): SwimError {
  return new SwimError('SCHEDULE_HEADERS_DIFFER', `${problem} Pass each in the option 'headers', with its value, or null to remove it.`);
}

function infoOf(schedule: Schedule): ScheduleInfo {
  const [next] = schedule.nextTicks;
  return {
    name: schedule.name,
    jobName: schedule.workflowName,
    cron: schedule.cron,
    zone: schedule.timeZone,
    description: schedule.description,
    paused: schedule.paused,
    nextRunAt: next === undefined ? undefined : new Date(next),
    lastRunId: schedule.lastRunId || undefined,
    lastRunAt: dateOf(schedule.lastRunUnixMs),
    problem: schedule.problem || undefined,
  };
}
