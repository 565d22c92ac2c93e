using System.Text.Json.Nodes;
using Swim.Core.Contract;
using Swim.Simulation.Entities;
using Swim.Simulation.Methods;

namespace Swim.Simulation.Messages;

/// <summary>The code of an entity whose requests and signals make charges that roll back with them, and that enqueues jobs.</summary>
internal sealed class AccountProgram(MethodInstance instance, JsonObject state) : EntityProgram(instance, state)
{
    public static bool Runs(JsonObject state) => $"{state["chain"]}".StartsWith(MessageDocuments.AccountPrefix, StringComparison.Ordinal);

    protected override IEnumerable<Func<bool>> Handle(string name, int wait)
    {
        var handler = name switch
        {
            EntityDocuments.Ask => Serve(wait),
            EntityDocuments.Work when Instance.Isolates => HandleIsolated(name, wait),
            _ => base.Handle(name, wait),
        };
        foreach (var condition in handler) yield return condition;

        // The run may continue in the same decision, or still be rolling the request back.
        if (Chance.Chance(100)) MessageDocuments.Enqueue(Instance, Chance, NextArguments(msMax: 500));
    }

    // Like the client library, it reports the success of a signal only if the handler has charged.
    private IEnumerable<Func<bool>> HandleIsolated(string name, int wait)
    {
        var charges = Chance.Next(3);
        for (var left = charges; left > 0; left--) yield return CallAndWait(MethodDocuments.Charge, request: wait);
        var reply = new DecisionCommand(CommandKind.Reply, wait);
        if (Chance.Chance(350)) Instance.Give(reply with { Name = name, Code = MessageDocuments.Declined, Message = Mark });
        else if (charges > 0) Instance.Give(reply with { Json = MarkAsJson() });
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
