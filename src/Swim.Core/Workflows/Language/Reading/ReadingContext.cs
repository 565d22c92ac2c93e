using Swim.Core.Workflows.Documents;

namespace Swim.Core.Workflows.Reading;

/// <summary>The options of one reading and the errors found so far.</summary>
internal sealed class ReadingContext(ReaderOptions options)
{
    private readonly List<DocumentError> _errors = [];

    private int _suggestions;

    public ReaderOptions Options { get; } = options;

    /// <summary>What references may point into; null for a document that is stored, whose references have been judged.</summary>
    public KnownValues? Known { get; set; }

    public Scope Scope { get; private set; }

    /// <summary>Shared with the documents that it runs.</summary>
    public ReadingWork Work { get; init; } = new();

    /// <summary>How many children lie around what is being read.</summary>
    public int Depth { get; set; }

    public StageLinks? Stages { get; set; }

    public bool HasStages => Stages is not null;

    /// <summary>The document's path from the submitted one; empty for that itself.</summary>
    public string File { get; init; } = "";

    /// <summary>The reading of the document that runs this one; null for the submitted one.</summary>
    public ReadingContext? Caller { get; init; }

    /// <summary>True where that file is being read, here or by a caller.</summary>
    public bool IsInside(string file) => Caller is not null && (File == file || Caller.IsInside(file));

    /// <summary>The consistency of the submitted document, which its children share.</summary>
    public WorkflowConsistency Consistency { get; set; }

    /// <summary>Reads something in a wider scope.</summary>
    public T With<T>(Scope more, Func<T> read)
    {
        var outer = Scope;
        Scope |= more;
        var value = read();
        Scope = outer;
        return value;
    }

    public IReadOnlyList<DocumentError> Errors => _errors;

    /// <summary>The language level that the document needs, by what was read so far.</summary>
    public int Level { get; private set; }

    /// <summary>Something that is there from that level on was read.</summary>
    public void Need(int level) => Level = Math.Max(Level, level);

    /// <summary>As <see cref="WorkflowDefinition.MembersLevel"/>, by what was read so far.</summary>
    public int MembersLevel { get; private set; }

    /// <summary>Something was read that every level accepts, but that has a value only from that level on.</summary>
    public void NeedOfMembers(int level)
    {
        MembersLevel = Math.Max(MembersLevel, level);
        Caller?.NeedOfMembers(level);
    }

    /// <summary>True when no further error would be kept, so looking on is a waste.</summary>
    public bool IsFull => _errors.Count >= Options.ErrorsMax || (Work.IsSpent && _errors.Count > 0);

    /// <summary>True for as many searches of a similar name as errors are kept.</summary>
    public bool MaySuggest() => ++_suggestions <= Options.ErrorsMax;

    /// <summary>False after reporting that the document costs too much to read.</summary>
    public bool HasWorkLeft(PlacedNode at)
    {
        if (!Work.IsSpent) return true;
        Report(DocumentErrorCode.ResourceExhausted, at,
            "The document repeats too much: long 'defaults' for very many tasks, or long texts full of '${{'. Shorten those, or split it.");
        return false;
    }

    public void Invalid(PlacedNode at, Wording message) => Report(DocumentErrorCode.InvalidArgument, at, message);

    /// <summary>For a message that is whole already, with the question for its <paramref name="suggestion"/>.</summary>
    public void Invalid(PlacedNode at, string message, string suggestion) =>
        Report(new DocumentError(DocumentErrorCode.InvalidArgument, message, at.Line, at.Column, at.Path) { Suggestion = suggestion });

    /// <summary>Refuses a part of the language that this version does not run; <paramref name="instead"/> says what to write in its place.</summary>
    public void Unimplemented(PlacedNode at, string what, string instead) =>
        Report(DocumentErrorCode.Unimplemented, at, $"{what} is not supported by this version: {instead}.");

    public void Report(string code, PlacedNode at, Wording message) =>
        Report(new DocumentError(code, message.ToString(), at.Line, at.Column, at.Path) { Suggestion = message.Meant });

    // Each task reads the defaults anew.
    public void Report(DocumentError error)
    {
        if (!IsFull && !_errors.Contains(error)) _errors.Add(error);
    }
}

/// <summary>A value and the way to it from the root.</summary>
internal readonly record struct PlacedNode(DocumentNode Node, string Path, int Line, int Column)
{
    public PlacedNode(DocumentNode node, string path)
        : this(node, path, node.Line, node.Column)
    {
    }

    public DocumentKind Kind => Node.Kind;

    public PlacedNode Item(int index) => new(Node.Items[index], $"{Path}[{index}]");

    public PlacedNode Member(DocumentMember member) => new(member.Value, Path + DocumentPath.Member(member.Name));

    /// <summary>The same place, pointing at the member's name instead of its value.</summary>
    public PlacedNode NameOf(DocumentMember member) => new(member.Value, Path + DocumentPath.Member(member.Name), member.Line, member.Column);
}
