using System.Text;
using Swim.Client.Flows.Compiling;

namespace Swim.Client.Jobs;

/// <summary>A job with its arguments serialized. A node in this process takes it as it is. Other nodes get it as a document.</summary>
/// <param name="Template">The document that the jobs of a handler share, with a placeholder for any concurrency key.</param>
/// <param name="ConcurrencyKey">The job's concurrency key, or null.</param>
/// <param name="Input">A JSON object in UTF-8, with the arguments and any due time.</param>
internal sealed record EncodedJob(string Template, string? ConcurrencyKey, byte[] Input)
{
    /// <summary>This must equal the core's <c>VaryingParts.KeyPlaceholder</c>.</summary>
    public const string KeyPlaceholder = "swim-key-placeholder";

    /// <summary>Gets its approximate size in a request, in bytes.</summary>
    public int Size => Template.Length + (ConcurrencyKey?.Length ?? 0) + Input.Length;

    public string InputJson => Encoding.UTF8.GetString(Input);

    public string Document
    {
        get
        {
            if (ConcurrencyKey is not { } key) return Template;
            // The last match is the placeholder, because the application's text occurs only before it.
            var at = Template.LastIndexOf(KeyPlaceholder, StringComparison.Ordinal);
            return Template.Remove(at, KeyPlaceholder.Length).Insert(at, Spelling.Escape(Spelling.AsText(key)));
        }
    }
}

/// <summary>Marks a call invoker that accepts a request whose job isn't written as a document.</summary>
internal interface IAcceptsJobs;
