//go:build browser

// Package browser tests the HTML reports in headless Chromium. Run it with make test-browser.
package browser

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"io"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"
	"time"
)

// Keys, as WebDriver encodes them.
const (
	tab        = "\ue004"
	enter      = "\ue007"
	arrowRight = "\ue014"
)

type object = map[string]any

// browser is a ChromeDriver session. Its methods end the test on any error.
type browser struct {
	t   *testing.T
	url string
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// startDriver runs chromedriver on a free loopback port and returns its URL.
func startDriver(t *testing.T) string {
	t.Helper()
	driver := exec.Command(cmp.Or(os.Getenv("CHROMEDRIVER"), "chromedriver"), "--port=0")
	stdout, err := driver.StdoutPipe()
	must(t, err)
	must(t, driver.Start())
	t.Cleanup(func() {
		_ = driver.Process.Kill()
		_ = driver.Wait()
	})
	started := regexp.MustCompile(`successfully on port (\d+)`)
	for lines := bufio.NewScanner(stdout); lines.Scan(); {
		if m := started.FindStringSubmatch(lines.Text()); m != nil {
			return "http://127.0.0.1:" + m[1]
		}
	}
	t.Fatal("chromedriver exited without naming its port")
	return ""
}

// startBrowser starts Chromium with a new profile and returns the URL of the session.
func startBrowser(t *testing.T) string {
	t.Helper()
	binary, err := exec.LookPath(cmp.Or(os.Getenv("CHROMIUM"), "chromium"))
	must(t, err)
	args := []string{
		"--headless", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking",
		"--disable-component-update", "--disable-sync", "--disable-dev-shm-usage", "--host-resolver-rules=MAP * ~NOTFOUND",
		"--window-size=1200,1400", "--hide-scrollbars",
	}
	if os.Geteuid() == 0 {
		args = append(args, "--no-sandbox") // Chromium does not start as root otherwise
	}
	b := browser{t, startDriver(t)}
	var session struct{ SessionID string }
	b.call(http.MethodPost, "/session", object{"capabilities": object{"alwaysMatch": object{
		"goog:chromeOptions": object{"binary": binary, "args": args},
		"goog:loggingPrefs":  object{"browser": "ALL", "performance": "ALL"},
	}}}, &session)
	b.url += "/session/" + session.SessionID
	t.Cleanup(func() { b.call(http.MethodDelete, "", nil, nil) })
	return b.url
}

// call sends a WebDriver command and decodes its value into result, which may be nil.
func (b browser) call(method, path string, body object, result any) {
	b.t.Helper()
	var payload bytes.Buffer
	if body != nil {
		must(b.t, json.NewEncoder(&payload).Encode(body))
	}
	request, err := http.NewRequest(method, b.url+path, &payload)
	must(b.t, err)
	response, err := (&http.Client{Timeout: 3 * time.Minute}).Do(request)
	must(b.t, err)
	data, err := io.ReadAll(response.Body)
	must(b.t, cmp.Or(err, response.Body.Close()))
	if response.StatusCode != http.StatusOK {
		b.t.Fatalf("%s %s %v: %.500s", method, path, body, data)
	}
	must(b.t, json.Unmarshal(data, &struct{ Value any }{result}))
}

// open loads a file. When the test ends, it fails if the page logged or requested anything.
func (b browser) open(file string) {
	b.t.Helper()
	page := (&url.URL{Scheme: "file", Path: file}).String()
	b.call(http.MethodPost, "/url", object{"url": page}, nil)
	b.t.Cleanup(func() {
		for _, entry := range b.log("browser") {
			b.t.Errorf("console: %s", entry.Message)
		}
		var requested []string
		for _, entry := range b.log("performance") {
			var event struct {
				Message struct {
					Method string
					Params struct {
						DocumentURL string
						Request     struct{ URL string }
					}
				}
			}
			must(b.t, json.Unmarshal([]byte(entry.Message), &event))
			if m := event.Message; m.Method == "Network.requestWillBeSent" && m.Params.DocumentURL == page {
				requested = append(requested, m.Params.Request.URL)
			}
		}
		equal(b.t, "requests", requested, []string{page})
	})
}

func (b browser) log(kind string) (entries []struct{ Message string }) {
	b.call(http.MethodPost, "/se/log", object{"type": kind}, &entries)
	return entries
}

// element returns the path of the first element that matches a CSS selector.
func (b browser) element(selector string) string {
	b.t.Helper()
	var found map[string]string
	b.call(http.MethodPost, "/element", object{"using": "css selector", "value": selector}, &found)
	return "/element/" + found["element-6066-11e4-a52e-4f735466cecf"] // the key that the standard defines
}

func (b browser) click(selector string) {
	b.t.Helper()
	b.call(http.MethodPost, b.element(selector)+"/click", object{}, nil)
}

// press focuses an element and types.
func (b browser) press(selector, keys string) {
	b.t.Helper()
	b.call(http.MethodPost, b.element(selector)+"/value", object{"text": keys}, nil)
}

// evaluate returns the value of a JavaScript expression.
func evaluate[T any](b browser, expression string, args ...any) (result T) {
	b.t.Helper()
	b.call(http.MethodPost, "/execute/sync", object{"script": "return " + expression, "args": append([]any{}, args...)}, &result)
	return result
}

// screenshot saves the window to the directory $SCREENSHOTS, if that is set.
func (b browser) screenshot(name string) {
	b.t.Helper()
	if dir := os.Getenv("SCREENSHOTS"); dir != "" {
		var png []byte
		b.call(http.MethodGet, "/screenshot", nil, &png)
		must(b.t, os.WriteFile(filepath.Join(dir, name+".png"), png, 0o600))
	}
}
