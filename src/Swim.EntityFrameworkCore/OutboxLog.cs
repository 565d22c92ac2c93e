using Microsoft.Extensions.Logging;

namespace Swim.EntityFrameworkCore;

/// <summary>The log messages of the transactional outbox.</summary>
internal static partial class OutboxLog
{
    [LoggerMessage(2030, LogLevel.Error, "The outbox of {Context} cannot be read. Trying again")]
    public static partial void Unreadable(ILogger log, string context, Exception fault);

    [LoggerMessage(2031, LogLevel.Warning, "{Name} stays in the outbox as row {Row}, and is tried again: {Reason}")]
    public static partial void Kept(ILogger log, string name, Guid row, string reason);

    [LoggerMessage(2032, LogLevel.Warning, "{Context} has saved work in {Database}, which this program does not relay. {Advice}")]
    public static partial void NotRelayed(ILogger log, string context, string database, string advice);

    [LoggerMessage(2033, LogLevel.Warning,
        "{Name} is not saved by {Context}: it was enqueued after changes that were rolled back. A repetition must enqueue it again")]
    public static partial void RolledBack(ILogger log, string name, string context);

    [LoggerMessage(2034, LogLevel.Warning, "A row of the outbox may not be what was meant: {Reason}")]
    public static partial void Doubtful(ILogger log, string reason);

    [LoggerMessage(2035, LogLevel.Warning,
        "The database of {Context} has READ_COMMITTED_SNAPSHOT off, so one open transaction with a job blocks every relay. Turn it on")]
    public static partial void ReadersWait(ILogger log, string context);

    [LoggerMessage(2036, LogLevel.Warning, "{Context} saves {Name}, although earlier changes of its transaction may have been rolled back. "
        + "If the job is for those, call ChangeTracker.Clear() after the rollback")]
    public static partial void PartlyRolledBack(ILogger log, string name, string context);

    [LoggerMessage(2037, LogLevel.Information, "The outbox of {Context} holds rows as the second copy, until two members have their work")]
    public static partial void Holding(ILogger log, string context);

    [LoggerMessage(2038, LogLevel.Information, "{Count} held row(s) of {Context} are submitted again, since their node {Node} is gone")]
    public static partial void Released(ILogger log, int count, string context, string node);

    [LoggerMessage(2039, LogLevel.Warning, "This cluster adopts {Count} abandoned row(s) of {Context}, whose node {Node} is no member")]
    public static partial void Adopted(ILogger log, int count, string context, string node);

    [LoggerMessage(2065, LogLevel.Warning, "{Name} will not run, because its key '{Key}' still belongs to the cancelled job {Holder}. "
        + "To reuse a key, set IfKeyExists to Replace or SkipWhileOpen")]
    public static partial void KeyOfCancelledJob(ILogger log, string name, string key, string holder);

    [LoggerMessage(2067, LogLevel.Information, "{Name} (job {Workflow}) runs with the arguments of a newer Replace call with its key. "
        + "If this row's call was the newer one, check the clock of the program that wrote it")]
    public static partial void Overtaken(ILogger log, string name, string workflow);

    [LoggerMessage(2060, LogLevel.Warning, "{Problem}")]
    public static partial void Abandoned(ILogger log, string problem);

    [LoggerMessage(2061, LogLevel.Warning, "{Problem}")]
    public static partial void SecondCluster(ILogger log, string problem);

    [LoggerMessage(2062, LogLevel.Information, "{Context} could not save an announcement, so a second cluster may go unnoticed: {Reason}")]
    public static partial void NotAnnounced(ILogger log, string context, string reason);

    [LoggerMessage(2101, LogLevel.Warning,
        "This cluster adopts {Count} row(s) of {Context} from a program with another environment or cluster name. To avoid the "
        + "ten-minute delay, run that program with DOTNET_ENVIRONMENT={Environment} and this cluster's name")]
    public static partial void AdoptedUnassigned(ILogger log, int count, string context, string environment);
}
