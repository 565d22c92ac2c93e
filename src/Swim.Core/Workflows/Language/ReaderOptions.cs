using System.Collections.ObjectModel;
using System.Text.Json.Nodes;
using Swim.Core.Replication;
using Swim.Core.Workflows.Documents;
using Swim.Core.Workflows.Tools;

namespace Swim.Core.Workflows;

/// <summary>How strictly a <see cref="WorkflowReader"/> looks at a document.</summary>
public sealed record ReaderOptions
{
    /// <summary>For documents that another node has accepted: what is switched off here may still be in them.</summary>
    public static readonly ReaderOptions Accepted = new() { AllowShell = true, RetentionAbove = TimeSpan.Zero, IsStored = true };

    /// <summary>Whether <c>shell:exec</c> may stand in a document: some node runs it. Default false.</summary>
    public bool AllowShell { get; init; }

    /// <summary>Whether a worker serves a tool. Asked only where it looks like a misspelt built-in one. Default none.</summary>
    public Func<string, bool> IsServed { get; init; } = static _ => false;

    /// <summary>Tools that no worker of their pool has, each with the message that refuses it. Default none.</summary>
    public IReadOnlyDictionary<string, string> UnknownTools { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>What each of the <see cref="UnknownTools"/> probably means, where its message asks for something.</summary>
    public IReadOnlyDictionary<string, string> MeantTools { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>What is wrong with the arguments of a worker's tool, given in their stored form. Default nothing.</summary>
    public Func<string, JsonObject, IReadOnlyList<SchemaFault>> SchemaFaults { get; init; } = static (_, _) => [];

    /// <summary>The document that <c>run</c> names, by its path from the submitted one; null where there is none. Default none.</summary>
    public Func<string, DocumentReading?> Documents { get; init; } = static _ => null;

    /// <summary>
    /// True for the form that is stored: references in it are as every version reads them, and whatever else looks like one is text. Fields
    /// that are not known here are passed over: the level says that they can be. Default false.
    /// </summary>
    public bool IsStored { get; init; }

    /// <summary>True for the call of a workflow method, in which a whole workflow may have an undo.</summary>
    internal bool IsStep { get; init; }

    /// <summary>
    /// The highest level that is read. Only tests and the simulator have another than <see cref="LanguageLevel.Spoken"/>.
    /// </summary>
    internal int Level { get; init; } = LanguageLevel.Spoken;

    /// <summary>What <c>$INPUT</c> will stand for, so that a path it does not have is found at once; null where that is not known.</summary>
    public RunInput? Input { get; init; }

    /// <summary>
    /// What a workflow's <c>retention</c> must be longer than: twice the grace of the cluster that is to run it. Zero for documents that
    /// were accepted. Default 48 h.
    /// </summary>
    public TimeSpan RetentionAbove { get; init; } = 2 * new ForgettingOptions().Grace;

    /// <summary>Errors after which reading stops. Default 20; at least 1.</summary>
    public int ErrorsMax { get; init; } = 20;
}

/// <summary>The input of one run.</summary>
/// <param name="IsGiven">False where the submission came without one.</param>
/// <param name="Value">The value; null may also be a JSON null that was given.</param>
public sealed record RunInput(bool IsGiven, JsonNode? Value)
{
    /// <summary>Keeps what a reading asks of it; null for nobody.</summary>
    public Reading.InputQuestions? Questions { get; init; }
}
