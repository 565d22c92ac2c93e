using Microsoft.Extensions.Logging;
using Swim.Core.Contract;

namespace Swim.Node.Observability;

/// <summary>The log events about runs of workflow methods that need an operator.</summary>
internal sealed partial class MethodLog(ILogger logger)
{
    public void Write(MethodTrouble trouble)
    {
        if (trouble.Kind == MethodTroubleKind.NoQuorum) NoQuorum(trouble.Text);
        else if (trouble.Kind == MethodTroubleKind.Blocked) Blocked(trouble.Text);
        else NearLimit(trouble.Text);
    }

    /// <summary>
    /// Runs of workflow methods <see href="docs/operations/troubleshooting.md#a-workflow-method-waits">wait for a quorum</see>. Start the
    /// nodes that <c>Reason</c> names. Repeated hourly.
    /// </summary>
    [LoggerMessage(1410, LogLevel.Warning, "{Reason}")]
    private partial void NoQuorum(string reason);

    /// <summary>
    /// Runs of workflow methods <see href="docs/operations/troubleshooting.md#a-workflow-method-waits">are blocked</see>. <c>Reason</c>
    /// gives their number, and one example with its fix. Repeated hourly.
    /// </summary>
    [LoggerMessage(1411, LogLevel.Warning, "{Reason}")]
    private partial void Blocked(string reason);

    /// <summary>
    /// Runs of workflow methods are past half of a limit. Make them <see href="docs/guide/entities.md#continue-as-a-new-run">continue as a
    /// new run</see>. Repeated hourly.
    /// </summary>
    [LoggerMessage(1412, LogLevel.Warning, "{Reason}")]
    private partial void NearLimit(string reason);
}
