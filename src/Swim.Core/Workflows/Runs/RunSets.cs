namespace Swim.Core.Runs;

/// <summary>What the <see cref="RunTable"/> has found a run to be when it last looked.</summary>
[Flags]
internal enum RunSets : byte
{
    None = 0,

    /// <summary>It is open, or its end has to be reviewed.</summary>
    MayHaveWork = 1,

    /// <summary>It has not ended.</summary>
    Running = 2,

    /// <summary>It is an open run of a workflow method.</summary>
    Method = 4,

    /// <summary>An executor may be running a task of it.</summary>
    HasAttempts = 8,
}
