using System.Text;
using Swim.Client.Flows.Compiling;

namespace Swim.Client.Jobs;

/// <summary>
/// Holds a job whose arguments are already serialized. A node in the same process accepts it in this form, which avoids writing and parsing
/// a document for each job. For any other node, it is converted into a document.
/// </summary>
/// <param name="Template">The document that the jobs of a handler share, with a placeholder for any concurrency key.</param>
/// <param name="ConcurrencyKey">The job's concurrency key, or null.</param>
/// <param name="Input">A JSON object in UTF-8, with the arguments and any due time.</param>
internal sealed record EncodedJob(string Template, string? ConcurrencyKey, byte[] Input)
{
    /// <summary>This must equal the core's <c>VaryingParts.KeyPlaceholder</c>.</summary>
    public const string KeyPlaceholder = "swim-key-placeholder";

    /// <summary>Gets the job's approximate size in a request, in bytes.</summary>
    public int Size => Template.Length + (ConcurrencyKey?.Length ?? 0) + Input.Length;

    public string InputJson => Encoding.UTF8.GetString(Input);

    public string Document
    {
        get
        {
            if (ConcurrencyKey is not { } key) return Template;
            // The last match is the placeholder, because the application's text occurs only before it.
            var index = Template.LastIndexOf(KeyPlaceholder, StringComparison.Ordinal);
            return Template.Remove(index, KeyPlaceholder.Length).Insert(index, DocumentSyntax.Escape(DocumentSyntax.AsLiteral(key)));
        }
    }
}

/// <summary>Marks the invoker of a node in this process, which accepts a request with an <c>EncodedJob</c> instead of a document.</summary>
internal interface IAcceptsJobs;
