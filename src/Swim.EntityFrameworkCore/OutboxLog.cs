using Microsoft.Extensions.Logging;

namespace Swim.EntityFrameworkCore;

/// <summary>What a relay tells its program's operator.</summary>
internal static partial class OutboxLog
{
    [LoggerMessage(2030, LogLevel.Error, "The outbox of {Context} cannot be read. Trying again")]
    public static partial void Unreadable(ILogger log, string context, Exception fault);

    [LoggerMessage(2031, LogLevel.Warning, "{Name} stays in the outbox as row {Row}, and is tried again: {Reason}")]
    public static partial void Kept(ILogger log, string name, Guid row, string reason);
}
