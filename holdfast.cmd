@echo off
rem Builds Holdfast if its sources changed, then runs it. On Linux and macOS, the script 'holdfast' does the same.
setlocal

where /q dotnet
if errorlevel 1 (
  echo holdfast: dotnet was not found; install the .NET 11 SDK from https://dot.net/download, or add it to PATH 1>&2
  exit /b 1
)

dotnet msbuild "%~dp0deploy\desktop\Checkout.proj" -nologo -v:minimal -tl:off -nodeReuse:false <nul 1>&2
if errorlevel 1 (
  echo holdfast: the build failed; see the errors above 1>&2
  exit /b 1
)

set /p program=<"%~dp0.build\windows\current"
rem Messages that suggest a command use the name that the user typed.
set HOLDFAST_STARTED_AS=%0
dotnet "%~dp0.build\windows\program\%program%\holdfast.dll" %*
exit /b %errorlevel%
