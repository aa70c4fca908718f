using System.Reflection;
using Xunit.Sdk;

namespace Holdfast.TestKit;

/// <summary>A row of a theory that repeats another row with a different seed. Only a <see cref="LongRun"/> includes it.</summary>
[AttributeUsage(AttributeTargets.Method, AllowMultiple = true)]
public sealed class LongRunDataAttribute(params object[] row) : DataAttribute
{
    public override IEnumerable<object[]> GetData(MethodInfo testMethod) => LongRun.IsOn ? [row] : [];
}
