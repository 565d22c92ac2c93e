using Swim.Client;

namespace Swim.Conformance;

internal interface ITypeScriptValues
{
    [SwimTask("typescript:take")]
    string Take(Values values);

    [SwimTask("typescript:give")]
    Values Give(string name);
}

internal interface IPythonValues
{
    [SwimTask("python:take")]
    string Take(Values values);

    [SwimTask("python:give")]
    Values Give(string name);
}

internal interface IPydanticValues
{
    [SwimTask("pydantic:take")]
    string Take(Values values);

    [SwimTask("pydantic:give")]
    Values Give(string name);
}

/// <summary>The handlers of the values mode. The interfaces declare those of the other languages.</summary>
internal sealed class ValueHandlers
{
    [SwimTask("csharp:take")]
    public string Take(Values values) => values.CompareWithSample();

    [SwimTask("csharp:give")]
    public Values Give(string name) => Values.SampleOf(name);
}
