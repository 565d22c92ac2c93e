using System.ComponentModel;

namespace Swim.Core.Workflows;

/// <summary>
/// Defines the language levels, the version numbers that let nodes of consecutive releases share a cluster. Each member announces the
/// highest level that it supports, and the cluster stores nothing that needs a level before that level is active. See
/// docs/internals/network-and-upgrades.md.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class LanguageLevel
{
    /// <summary>The highest level that this version supports.</summary>
    public const int Spoken = 6;

    /// <summary>The level that every member supports and every cluster uses, whatever its data says.</summary>
    public const int Minimum = 6;

    /// <summary>
    /// From this level on, a node supports the document fields for handling failures, such as compensation and retry policies.
    /// </summary>
    internal const int OfFailures = 3;

    /// <summary>
    /// From this level on, a node takes the central scheduler (the centre) into account in its ring, and counts votes for one.
    /// </summary>
    public const int OfCentre = 3;

    /// <summary>From this level on, a node serves backups, and obeys the pause of a restored cluster.</summary>
    internal const int OfBackups = 3;

    /// <summary>
    /// From this level on, a node supports the peer messages and cells (units of replicated state) that release 0.5 added. Despite its
    /// name, this level isn't limited to one feature.
    /// </summary>
    internal const int OfLongOperation = 4;

    /// <summary>From this level on, a node runs workflow methods.</summary>
    internal const int OfMethods = 4;

    /// <summary>From this level on, a node supports the options of jobs and schedules that release 0.6 added.</summary>
    internal const int OfJobControl = 5;

    /// <summary>From this level on, a node answers quorum checks, and supports the other additions of release 0.7.</summary>
    internal const int OfQuorumChecks = 6;

    /// <summary>The level at which workers' catalogs include the limits of their handlers.</summary>
    internal const int OfDeclaredLimits = 6;

    /// <summary>The next level, which is used to test upgrades. Only nodes in tests and in the simulator support it.</summary>
    internal const int Trial = Spoken + 1;
}
