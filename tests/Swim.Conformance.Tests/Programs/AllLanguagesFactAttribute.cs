namespace Swim.Conformance.Tests.Programs;

/// <summary>Marks a test that runs the programs of all languages together, and skips it if this machine can't run one of them.</summary>
internal sealed class AllLanguagesFactAttribute : FactAttribute
{
    public bool NeedsPydantic { get; init; }

    public override string? Skip => Toolchains.WhyMissing(Language.TypeScript) ?? Toolchains.WhyMissing(Language.Python)
        ?? (NeedsPydantic ? Toolchains.WhyPydanticIsMissing : null);
}
