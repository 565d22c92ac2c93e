namespace Swim.Core.Workflows;

/// <summary>
/// Maps field names from other workflow engines and everyday language to Swim's own, so that the error for an unknown field can say what to
/// write instead.
/// </summary>
internal static class FieldNameHints
{
    public const string ShellHint = " To run a program, write tool: \"shell:exec\" and arguments: { argv: [program, argument] }.";
    private const string InArguments = " Put it into the task's 'arguments'.";
    private const string InPlacement = " Write placement: { affinity, locality, strategy, prefer, fallback }.";
    private const string Submission = " Pass values with the submission (--input), and refer to them as $INPUT.name.";
    private const string Schedule = " A schedule stands outside the document: 'swim schedule create NAME FILE --cron ...'.";
    private const string Attempts = " Write max_attempts, which includes the first attempt: one more than the retries.";
    private const string InMilliseconds = " A plain number means milliseconds; 30s works too.";

    private static readonly Dictionary<string, Wording> TaskHints = Table(
        ("depends_on", "", "needs need dependencies dependency depends deps after requires require upstream previous parents run_after"),
        ("id", "", "name task_id key label task title ref task_reference_name"),
        ("tool", "", "uses use type action operator function handler activity plugin kind"),
        ("arguments", "", "args params parameters with inputs payload config properties"),
        ("timeout_ms", InMilliseconds, "timeout_seconds timeout_minutes deadline time_limit start_to_close_timeout"),
        ("retry", "", "retry_policy retry_strategy backoff backoff_ms"),
        ("", " Write retry: { max_attempts: 4 } for 3 retries: the first attempt is included.",
            "retries max_retries max_attempts attempts"),
        ("compensate", "", "undo compensation revert on_rollback"),
        ("circuit_breaker", "", "breaker circuit"),
        ("", " Put it into 'compensate'.", "if_unknown"),
        ("rate", "", "rate_limit rate_limits throttle"),
        ("concurrency", "", "mutex semaphore lock concurrency_key"),
        ("", InPlacement, "affinity affinity_key locality strategy prefer routing"),
        ("when", "", "if condition only_if unless"),
        ("run_if", "", "trigger_rule always continue_on_error"),
        ("foreach", "", "for_each for each loop map expand items with_items with_param"),
        ("until", "", "while do_while repeat poll loop_condition"),
        ("every", "", "interval poke_interval"),
        ("wait_for", "", "sleep delay suspend approval signal event"),
        ("tasks", "", "steps jobs"),
        ("run", "", "workflow sub_workflow subflow include call"),
        ("max_concurrency", "", "parallelism max_parallel"),
        ("complete", "", "min_success fail_fast tolerate at_least"),
        ("", ShellHint, "command commands cmd script bash shell exec entrypoint"),
        ("", InArguments, "env environment argv stdin cwd workdir working_directory url method headers body value values"));

    private static readonly Dictionary<string, Wording> WorkflowHints = Table(
        ("tasks", "", "steps jobs activities nodes actions dag states task operations"),
        ("output", "", "outputs result results return returns output_parameters"),
        ("name", "", "id title label workflow dag_id workflow_name"),
        ("retention", "", "ttl keep expires expire"),
        ("error_handling", "", "retry retries max_retries retry_policy on_error"),
        ("defaults", "", "default_args"),
        ("finally", "", "on_exit always cleanup post"),
        ("timeout", "", "timeout_ms timeout_minutes deadline"),
        ("max_concurrency", "", "parallelism max_parallel max_concurrent max_active_tasks"),
        ("", " Put it on the tasks that it limits; 'max_concurrency' limits the tasks of one workflow.", "concurrency rate"),
        ("", InPlacement, "affinity affinity_key locality strategy fallback prefer routing"),
        ("", Submission, "input inputs params parameters variables vars env arguments"),
        ("", Schedule, "on schedule cron trigger triggers every start_date"));

    private static readonly Dictionary<string, Wording> RetryHints = Table(
        ("", Attempts, "max_retries retries limit retry"),
        ("max_attempts", "", "attempts maximum_attempts max count times"),
        ("backoff_ms", InMilliseconds, "delay interval backoff wait initial_interval retry_delay delay_ms"),
        ("max_backoff_ms", InMilliseconds, "max_delay max_interval maximum_interval max_backoff"));

    private static readonly Dictionary<string, Wording> ErrorHandlingHints = Table(
        ("", " Write max_retries, which excludes the first attempt: one less than the attempts.", "max_attempts attempts maximum_attempts"),
        ("max_retries", "", "retries limit retry max count times"),
        ("backoff_ms", InMilliseconds, "delay interval backoff wait initial_interval retry_delay delay_ms"));

    private static readonly Dictionary<string, Wording> SchedulingHints = Table(
        ("affinity", "", "affinity_key sticky"),
        ("max", "", "limit max_runs"),
        ("", " Write on_limit: cancel_running.", "cancel_in_progress"));

    /// <summary>
    /// Returns the hint to append to the error for the unknown field <paramref name="word"/>, or null if there is none. <c>objectName</c>
    /// identifies the kind of object that contains the field.
    /// </summary>
    public static Wording? Advice(string objectName, string word) =>
        (objectName switch
        {
            "A task" or "defaults" => TaskHints,
            "A workflow" => WorkflowHints,
            "retry" => RetryHints,
            "error_handling" => ErrorHandlingHints,
            _ => SchedulingHints,
        }).GetValueOrDefault(word.ToLowerInvariant().Replace('-', '_'));

    /// <summary>
    /// Returns the hint for an invalid value of a field, or null if there is none. The value must be given without separators.
    /// </summary>
    public static Wording? ValueAdvice(string field, string letters) => (field, letters.ToLowerInvariant()) switch
    {
        ("complete", "any" or "one" or "race" or "fastest") => Wording.Asking("first"),
        ("complete", "quorum") => Wording.Asking("majority"),
        ("run_if", "always" or "always()" or "done") => Wording.Asking("all_done"),
        ("run_if", "failure" or "failure()" or "failed" or "onfailure" or "onefailed") => Wording.Asking("any_failed"),
        ("run_if", "success" or "success()" or "allsuccess") => Wording.Asking("all_succeeded"),
        ("run_if", "onesuccess") => Wording.Asking("any_succeeded"),
        _ => null,
    };

    // Each row has the field to suggest, an extra sentence, and the space-separated words that the row applies to.
    private static Dictionary<string, Wording> Table(params (string Field, string Note, string Synonyms)[] rows) =>
        (from row in rows
         from word in row.Synonyms.Split(' ')
         select (word, Advice: new Wording(row.Note, row.Field)))
        .ToDictionary(row => row.word, row => row.Advice, StringComparer.Ordinal);
}
