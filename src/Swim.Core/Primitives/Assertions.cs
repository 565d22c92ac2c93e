namespace Swim.Core.Primitives;

/// <summary>
/// Assertions that only this project's tests and simulator enable. They report a bug at the decision that causes it, whereas the
/// simulator's checkers report it later, by its effects.
/// </summary>
/// <remarks>
/// <see cref="Invariant.Holds"/> stops a production node, and the next owner may then stop on the same state. Use it only where continuing
/// would damage data, and use an assertion everywhere else:
/// <code>if (Assertions.Enabled) Assertions.Check(slotsInUse &lt;= slotCount, "slots in use never exceed the total");</code>
/// The condition must have no side effects, so that a run is the same with and without assertions. Move a lambda that captures variables
/// into a method of its own, because its closure is allocated even if assertions are disabled.
/// </remarks>
internal static class Assertions
{
    /// <summary>The <see cref="AppContext"/> switch that enables assertions. It is read once, before the first assertion.</summary>
    public const string SwitchName = "Swim.Core.Assertions";

    /// <summary>The field is read-only, so the JIT compiler removes disabled assertions from optimized code.</summary>
    public static readonly bool Enabled = AppContext.TryGetSwitch(SwitchName, out var isEnabled) && isEnabled;

    /// <summary>Throws <see cref="InvariantException"/> if the condition is false.</summary>
    public static void Check(bool condition, string rule)
    {
        if (!condition) throw new InvariantException($"the assertion that {rule}");
    }
}
