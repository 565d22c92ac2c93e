using System.Diagnostics.CodeAnalysis;

namespace Swim.EntityFrameworkCore;

/// <summary>
/// A job or flow that is saved in the database and not yet safe in the cluster. Read these rows to see what waits, and delete one to
/// give it up. Times are milliseconds since 1970, which every database can compare.
/// </summary>
public class SwimOutboxRow
{
    /// <summary>Random.</summary>
    public Guid Id { get; set; }

    /// <summary>The name of the job or flow, or <c>swim:cancel</c> for a cancel.</summary>
    public string Name { get; set; } = "";

    /// <summary>The tag of the row's cluster, which begins with @, and further names of the handler, with spaces between them.</summary>
    public string Aliases { get; set; } = "";

    /// <summary>The finished <c>SubmitWorkflowRequest</c> as protobuf, with its key.</summary>
    [SuppressMessage("Performance", "CA1819", Justification = "A binary column is an array.")]
    public byte[] Request { get; set; } = [];

    /// <summary>True where any run of this name under the request's key stands for the row; false where it must be the same.</summary>
    public bool HasBusinessKey { get; set; }

    /// <summary>The W3C trace in which it was enqueued.</summary>
    public string? TraceParent { get; set; }

    /// <summary>The state of that trace.</summary>
    public string? TraceState { get; set; }

    /// <summary>When it was enqueued.</summary>
    public long CreatedUnixMs { get; set; }

    /// <summary>When a relay may take it; 0 for a new row.</summary>
    public long DueUnixMs { get; set; }

    /// <summary>Tells a relay which rows it has taken.</summary>
    public Guid Claim { get; set; }

    /// <summary>How often it was submitted in vain.</summary>
    public int Failures { get; set; }

    /// <summary>Why the last of those failed, or why the row is held.</summary>
    public string? Error { get; set; }
}
