namespace Swim.Core.Workflows;

/// <summary>
/// The levels of the workflow language. A level adds what nodes of the one before cannot run: fields, tools, commands. Each member
/// announces the highest that it understands, and a document carries the one that it needs. Design: docs/internals/network-and-upgrades.md.
/// </summary>
public static class LanguageLevel
{
    /// <summary>
    /// What this program understands. The first release counts as 0; 1 adds workers and scheduling; 2 control flow and grants;
    /// 3 adds compensation, retry policies, circuit breakers, limits that adapt, a centre, and backups;
    /// 4 adds fields to messages, the terms of jobs, schedules without ticks, colons in their names, the mark of an approval, and
    /// workflow methods;
    /// 5 adds the features of release 0.6 that a node of release 0.5 would misread.
    /// </summary>
    public const int Spoken = 5;

    /// <summary>The level of the fields that answer failures.</summary>
    internal const int OfFailures = 3;

    /// <summary>From this level on, a node makes its ring with a centre, and counts votes for one.</summary>
    public const int OfCentre = 3;

    /// <summary>From this level on, a node serves backups, and obeys the pause of a restored cluster.</summary>
    internal const int OfBackups = 3;

    /// <summary>From this level on, a node passes over fields at the end of a message that it does not know.</summary>
    internal const int SkipsFields = 3;

    /// <summary>From this level on, a node understands the messages and cells that release 0.5 has added.</summary>
    internal const int OfLongOperation = 4;

    /// <summary>From this level on, a node understands schedules without ticks, and colons in the names of schedules.</summary>
    internal const int OfManualSchedules = 4;

    /// <summary>From this level on, a node runs workflow methods.</summary>
    internal const int OfMethods = 4;

    /// <summary>From this level on, a node understands the options of jobs and schedules that release 0.6 has added.</summary>
    internal const int OfJobControl = 5;

    /// <summary>The next one. Only tests and the simulator have nodes that understand it.</summary>
    internal const int Trial = Spoken + 1;
}
