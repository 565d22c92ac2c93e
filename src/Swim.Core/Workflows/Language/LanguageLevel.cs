using System.ComponentModel;

namespace Swim.Core.Workflows;

/// <summary>
/// Defines the language levels, the version numbers that let nodes of different releases share a cluster. Each level adds fields, tools or
/// commands that nodes of the previous level can't handle. Each member announces the highest level that it supports, and each document
/// records the level that it needs. See docs/internals/network-and-upgrades.md.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class LanguageLevel
{
    /// <summary>
    /// The highest level that this version supports. The first release counts as level 0.
    /// <list type="bullet">
    /// <item>Level 1 adds workers and scheduling settings.</item>
    /// <item>Level 2 adds control flow and grants.</item>
    /// <item>Level 3 adds compensation, retry policies, circuit breakers, adaptive limits, the central scheduler and backups.</item>
    /// <item>Level 4 adds message fields, job options, schedules without occurrences, colons in schedule names, explicit approvals and
    /// workflow methods.</item>
    /// <item>Level 5 adds the features of release 0.6 that a node of release 0.5 would misread.</item>
    /// <item>Level 6 adds quorum checks, and the cells of the decisions that wait for them.</item>
    /// </list>
    /// </summary>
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

    /// <summary>From this level on, a node skips unknown fields at the end of a message.</summary>
    internal const int SkipsFields = 3;

    /// <summary>
    /// From this level on, a node supports the peer messages and cells (units of replicated state) that release 0.5 added. Despite its
    /// name, this level isn't limited to one feature.
    /// </summary>
    internal const int OfLongOperation = 4;

    /// <summary>From this level on, a node supports schedules without occurrences, and colons in schedule names.</summary>
    internal const int OfManualSchedules = 4;

    /// <summary>From this level on, a node runs workflow methods.</summary>
    internal const int OfMethods = 4;

    /// <summary>From this level on, a node supports the options of jobs and schedules that release 0.6 added.</summary>
    internal const int OfJobControl = 5;

    /// <summary>From this level on, a node answers quorum checks, and supports the other additions of release 0.7.</summary>
    internal const int OfQuorumChecks = 6;

    /// <summary>The level at which workers' catalogs include the limits of their handlers.</summary>
    internal const int OfDeclaredLimits = 6;

    /// <summary>From this level on, a node searches the arguments, headers and keys of workflows for a text.</summary>
    internal const int OfTextSearch = 6;

    /// <summary>The level at which a node can ask an owner to load an archived workflow ahead of others.</summary>
    internal const int OfUrgentReads = 6;

    /// <summary>The next level, which is used to test upgrades. Only nodes in tests and in the simulator support it.</summary>
    internal const int Trial = Spoken + 1;
}
