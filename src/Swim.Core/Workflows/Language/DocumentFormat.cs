using Swim.Core.Primitives;

namespace Swim.Core.Workflows;

/// <summary>
/// Defines the versions of the document format. A canonical document records the oldest format that has all its features as <c>$level</c>,
/// or omits the field if it needs none of these. The field is hashed into the workflow's ID, so the number of a feature must never change.
/// A new format takes the number of the <see cref="ClusterVersion"/> that must be active before such a document is stored.
/// </summary>
internal static class DocumentFormat
{
    /// <summary>Tools that workers provide.</summary>
    public const int Workers = 1;

    /// <summary>Priorities, limits, placement and capabilities.</summary>
    public const int SchedulingSettings = 1;

    /// <summary>Conditions, loops, groups, waits, expressions and labels.</summary>
    public const int ControlFlow = 2;

    /// <summary>Compensation, retry policies, circuit breakers and adaptive limits.</summary>
    public const int FailureHandling = 3;

    /// <summary>Workflow methods.</summary>
    public const int Methods = 4;

    /// <summary>The <c>approval</c> field of a wait.</summary>
    public const int Approvals = 4;

    /// <summary>The <c>use_handler_settings</c> field.</summary>
    public const int HandlerSettings = 6;

    /// <summary>The newest format that this version reads.</summary>
    public const int Latest = HandlerSettings;
}
