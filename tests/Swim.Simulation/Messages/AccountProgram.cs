using System.Text.Json.Nodes;
using Swim.Core.Contract;
using Swim.Simulation.Entities;
using Swim.Simulation.Methods;

namespace Swim.Simulation.Messages;

/// <summary>The code of an entity whose requests make charges that roll back with the request, and whose handlers enqueue jobs.</summary>
internal sealed class AccountProgram(MethodInstance instance, JsonObject state) : EntityProgram(instance, state)
{
    public static bool Runs(JsonObject state) => $"{state["chain"]}".StartsWith(MessageDocuments.AccountPrefix, StringComparison.Ordinal);

    protected override IEnumerable<Func<bool>> Handle(string name, int wait)
    {
        foreach (var condition in name == EntityDocuments.Ask ? Serve(wait) : base.Handle(name, wait)) yield return condition;

        // The run may continue in the same decision, or still be rolling the request back.
        if (Chance.Chance(100)) MessageDocuments.Enqueue(Instance, Chance, NextArguments(msMax: 500));
    }

    private IEnumerable<Func<bool>> Serve(int wait)
    {
        for (var left = Chance.Next(3); left > 0; left--) yield return CallAndWait(MethodDocuments.Charge, request: wait);
        var reply = new DecisionCommand(CommandKind.Reply, wait);
        Instance.Give(Chance.Next(10) switch
        {
            0 => reply with { Code = MessageDocuments.Unreadable, Message = Mark, KeepsEffects = true },
            < 4 => reply with { Code = MessageDocuments.Declined, Message = Mark },
            _ => reply with { Json = MarkAsJson() },
        });
    }
}
