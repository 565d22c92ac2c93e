using Swim.Simulation.Methods;

namespace Swim.Simulation.Checkers.Methods;

/// <summary>Equal cells give one head: each owner has the head that its cells give when they arrive in the opposite or any other order.</summary>
internal sealed class OneHeadChecker(MethodLedger ledger) : MethodChecker(ledger)
{
    public override string Name => "OneHead";
}
