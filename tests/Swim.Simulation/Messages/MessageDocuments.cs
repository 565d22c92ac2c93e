using System.Text.Json.Nodes;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Simulation.Entities;
using Swim.Simulation.Everything;
using Swim.Simulation.Flows;
using Swim.Simulation.Methods;

namespace Swim.Simulation.Messages;

/// <summary>The keys of the two accounts, which are the entities that get messages, and the submissions that messages make.</summary>
internal static class MessageDocuments
{
    public const string AccountPrefix = "account-";

    /// <summary>A client starts the first account. The second is started by whichever message finds its key free.</summary>
    public const string OpenedAccount = AccountPrefix + "opened", ImplicitAccount = AccountPrefix + "implicit";

    /// <summary>The error code of a request whose steps are compensated, and that of a request whose steps are kept.</summary>
    public const string Declined = "DECLINED", Unreadable = "UNREADABLE";

    public static byte[] AccountInput(string chain) => EntityDocuments.InputOf(AccountPrefix + chain, failsPerMille: 0);

    public static SubmitCommand FirstRun(string key, ReadOnlyMemory<byte> input) => new(
        WorkflowId.FromKey(Caller.Namespace, key, EntityDocuments.OfRun, input.Span), Caller.Namespace, key, EntityDocuments.OfRun, input,
        AckLevel.K);

    /// <summary>Enqueues a job without a key, or with a key of its own that may have a key rule.</summary>
    public static int Enqueue(MethodInstance instance, Prng prng, JsonObject arguments)
    {
        var key = prng.Chance(500) ? "" : $"job-{arguments["decision"]}-{arguments["number"]}";
        var message = new OutgoingMessage("", key)
        {
            Definition = MethodDocuments.OfStep(new Callee(MethodDocuments.Work)),
            Options = key.Length > 0 && prng.Chance(600) ? new SubmissionOptions { Policy = KeyPolicy.SkipWhileOpen } : null,
        };
        return instance.Send(message, Formula.Fields(("call", arguments)));
    }
}
