using System.Collections.ObjectModel;
using System.Text.Json.Nodes;

namespace Swim.Core.Workflows;

/// <summary>
/// The options with which <see cref="WorkflowReader"/> validates a document. They supply what the reader can't know by itself, such as the
/// tools that the cluster offers and the documents that were submitted with it.
/// </summary>
internal sealed record ReaderOptions
{
    /// <summary>
    /// The options for a document that another node has already accepted, and that may therefore use features that are disabled on this
    /// node.
    /// </summary>
    public static readonly ReaderOptions Accepted = new() { AllowShell = true, RetentionAbove = TimeSpan.Zero, IsStored = true };

    /// <summary>True if a document may use <c>shell:exec</c>, because some node runs it. The default is false.</summary>
    public bool AllowShell { get; init; }

    /// <summary>
    /// Returns true if a worker serves the tool. It is called only for a name that looks like a misspelled built-in tool. By default, no
    /// tool is served.
    /// </summary>
    public Func<string, bool> IsServed { get; init; } = static _ => false;

    /// <summary>Maps each tool that no worker in its pool offers to the message that rejects it. The default is empty.</summary>
    public IReadOnlyDictionary<string, string> UnknownTools { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>Maps each of the <see cref="UnknownTools"/> to the tool that was probably meant, if its message suggests one.</summary>
    public IReadOnlyDictionary<string, string> MeantTools { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>
    /// Returns the schema errors in the arguments of a worker's tool, which are passed in their stored form. By default, there are no
    /// errors.
    /// </summary>
    public Func<string, JsonObject, IReadOnlyList<SchemaFault>> SchemaFaults { get; init; } = static (_, _) => [];

    /// <summary>
    /// Returns the document that a <c>run</c> field refers to, given its path relative to the submitted document, or null if there is none.
    /// By default, there are no such documents.
    /// </summary>
    public Func<string, DocumentReading?> Documents { get; init; } = static _ => null;

    /// <summary>
    /// True to read the stored form of a document instead of the submitted form. Only the reference syntax that every version reads is then
    /// recognized, and anything else is literal text. Unknown fields are ignored, because the document's format guarantees that this is
    /// safe. The default is false.
    /// </summary>
    public bool IsStored { get; init; }

    /// <summary>
    /// True if the document is a step, that is, a call made by a workflow method (a workflow written as C# code). Only a step may have a
    /// compensation for a whole child workflow.
    /// </summary>
    internal bool IsStep { get; init; }

    /// <summary>
    /// The newest document format to accept. Only tests and the simulator use a value other than <see cref="DocumentFormat.Latest"/>.
    /// </summary>
    internal int Level { get; init; } = DocumentFormat.Latest;

    /// <summary>The value of <c>$INPUT</c>, so that a missing path is reported immediately. It is null if the input isn't known.</summary>
    public RunInput? Input { get; init; }

    /// <summary>
    /// The value that a workflow's <c>retention</c> must exceed, which is twice the cluster's grace period. It is zero for documents that
    /// were already accepted. The default is 48 hours.
    /// </summary>
    public TimeSpan RetentionAbove { get; init; } = 2 * new ForgettingOptions().Grace;

    /// <summary>The number of errors after which reading stops. It must be at least 1, and the default is 20.</summary>
    public int ErrorsMax { get; init; } = 20;
}

/// <summary>The input of one run, against which the reader checks references to <c>$INPUT</c>.</summary>
/// <param name="IsGiven">False if the submission has no input.</param>
/// <param name="Value">The input. If <c>IsGiven</c> is true, null stands for a JSON null.</param>
internal sealed record RunInput(bool IsGiven, JsonNode? Value)
{
    /// <summary>Records which parts of the input the reader examines, or is null if no record is needed.</summary>
    public InputQuestions? Questions { get; init; }
}
