using Microsoft.Extensions.Logging;

namespace Swim.EntityFrameworkCore;

/// <summary>The log messages of the transactional outbox.</summary>
internal static partial class OutboxLog
{
    /// <summary>The outbox table can't be read. The relay is retrying.</summary>
    [LoggerMessage(2030, LogLevel.Error, "The outbox of {Context} cannot be read. Trying again")]
    public static partial void Unreadable(ILogger log, string context, Exception fault);

    /// <summary>A row couldn't be submitted. It stays in the outbox and is retried.</summary>
    [LoggerMessage(2031, LogLevel.Warning, "{Name} stays in the outbox as row {Row}, and is tried again: {Reason}")]
    public static partial void Kept(ILogger log, string name, Guid row, string reason);

    /// <summary>
    /// A job was committed to a database that no relay of this application reads, such as that of an unlisted tenant. Its row waits until a
    /// relay does.
    /// </summary>
    [LoggerMessage(2032, LogLevel.Warning, "{Context} has saved work in {Database}, which this program does not relay. {Advice}")]
    public static partial void NotRelayed(ILogger log, string context, string database, string advice);

    /// <summary>The <c>Aliases</c> column is too short for a row's cluster tag. Call <c>UsePortableOutboxColumns</c>.</summary>
    [LoggerMessage(2362, LogLevel.Warning,
        "The model of {Context} leaves no room for a cluster tag in Aliases, so any cluster may take its outbox rows. "
        + "Call UsePortableOutboxColumns()")]
    public static partial void TagOmitted(ILogger log, string context);

    /// <summary>A column is too short for a row's trace context. Call <c>UsePortableOutboxColumns</c>.</summary>
    [LoggerMessage(2363, LogLevel.Warning,
        "The model of {Context} leaves no room for {Column}, so outbox rows are saved without it. Call UsePortableOutboxColumns()")]
    public static partial void TraceOmitted(ILogger log, string context, string column);

    /// <summary>
    /// <c>READ_COMMITTED_SNAPSHOT</c> is off in SQL Server, so one open transaction with a job blocks every relay. Turn it on.
    /// </summary>
    [LoggerMessage(2035, LogLevel.Warning,
        "The database of {Context} has READ_COMMITTED_SNAPSHOT off, so one open transaction with a job blocks every relay. Turn it on")]
    public static partial void ReadersWait(ILogger log, string context);

    /// <summary>The outbox is keeping rows as a second copy until two members have stored their jobs.</summary>
    [LoggerMessage(2037, LogLevel.Information, "The outbox of {Context} holds rows as the second copy, until two members have their work")]
    public static partial void Holding(ILogger log, string context);

    /// <summary>
    /// Rows kept as a second copy are being resubmitted, because the node that stored their jobs is gone. <b>These jobs can run again.</b>
    /// </summary>
    [LoggerMessage(2038, LogLevel.Information, "{Count} held row(s) of {Context} are submitted again, since their node {Node} is gone")]
    public static partial void Released(ILogger log, int count, string context, string node);

    /// <summary>This cluster is taking over abandoned rows from a node that isn't a member.</summary>
    [LoggerMessage(2039, LogLevel.Warning, "This cluster adopts {Count} abandoned row(s) of {Context}, whose node {Node} is no member")]
    public static partial void Adopted(ILogger log, int count, string context, string node);

    /// <summary>
    /// A job runs with the arguments of a newer <c>Replace</c> call for the same job key. If this row's call was actually newer, check the
    /// clock of the process that wrote it.
    /// </summary>
    [LoggerMessage(2067, LogLevel.Information, "{Name} (job {Workflow}) runs with the arguments of a newer Replace call with its key. "
        + "If this row's call was the newer one, check the clock of the program that wrote it")]
    public static partial void Overtaken(ILogger log, string name, string workflow);

    /// <summary>The outbox has rows that no relay is submitting. Follow the advice in the message.</summary>
    [LoggerMessage(2060, LogLevel.Warning, "{Problem}")]
    public static partial void Abandoned(ILogger log, string problem);

    /// <summary>
    /// A second cluster with the same name and environment is using the outbox. Usually, the instances are missing seeds.
    /// </summary>
    [LoggerMessage(2061, LogLevel.Warning, "{Problem}")]
    public static partial void SecondCluster(ILogger log, string problem);

    /// <summary>The relay couldn't write the row that announces its cluster, so a second cluster may go unnoticed.</summary>
    [LoggerMessage(2062, LogLevel.Information, "{Context} could not save an announcement, so a second cluster may go unnoticed: {Reason}")]
    public static partial void NotAnnounced(ILogger log, string context, string reason);

    /// <summary>
    /// This cluster is taking over rows from a program with a different environment or cluster name. To avoid the ten-minute delay, give
    /// that program the same <c>DOTNET_ENVIRONMENT</c> and cluster name.
    /// </summary>
    [LoggerMessage(2101, LogLevel.Warning,
        "This cluster adopts {Count} row(s) of {Context} from a program with another environment or cluster name. To avoid the "
        + "ten-minute delay, run that program with DOTNET_ENVIRONMENT={Environment} and this cluster's name")]
    public static partial void AdoptedUnassigned(ILogger log, int count, string context, string environment);
}
